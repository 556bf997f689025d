//! What the process needs on Windows only: a larger stack, and care of its console.

use std::process::ExitCode;

use winsafe::{HPROCESSLIST, SysResult, co};

/// The size of the main thread's stack on Linux and macOS. Windows gives it 1 MB, which a learner's program can exhaust.
const STACK_BYTES: usize = 8 << 20;

/// Runs `main` on a thread with a large stack. A linker flag would not reach the executables of other people's labs.
pub(super) fn with_large_stack(main: fn() -> ExitCode) -> ExitCode {
    match std::thread::Builder::new().name("main".to_owned()).stack_size(STACK_BYTES).spawn(main) {
        Ok(thread) => thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)),
        Err(_) => main(),
    }
}

/// Lets the window run on the thread that [`with_large_stack`] starts.
pub(super) fn allow_any_thread(builder: &mut eframe::EventLoopBuilder<eframe::UserEvent>) {
    winit::platform::windows::EventLoopBuilderExtWindows::with_any_thread(builder, true);
}

/// Asks the console to interpret escape codes, and returns whether it will.
pub(super) fn enable_escape_codes() -> bool {
    anstyle_query::windows::enable_ansi_colors() == Some(true)
}

/// Closes the console that Windows opens when the program is double-clicked. A shell's console stays attached.
pub(super) fn close_own_console() {
    if parent_name().is_ok_and(|name| name.is_some_and(|name| name.eq_ignore_ascii_case("explorer.exe"))) {
        // If this fails, the console merely stays open.
        let _ = winsafe::FreeConsole();
    }
}

/// The file name of the program that started this one, if it is still running.
fn parent_name() -> SysResult<Option<String>> {
    let mut snapshot = HPROCESSLIST::CreateToolhelp32Snapshot(co::TH32CS::SNAPPROCESS, None)?;
    let mut names = std::collections::BTreeMap::new();
    let mut parent = None;
    for process in snapshot.iter_processes() {
        let process = process?;
        if process.th32ProcessID == std::process::id() {
            parent = Some(process.th32ParentProcessID);
        }
        names.insert(process.th32ProcessID, process.szExeFile());
    }
    Ok(parent.and_then(|id| names.remove(&id)))
}
