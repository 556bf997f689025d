//! Persistence in files on the desktop. A new version is written to a temporary file, synced and renamed into place. The previous
//! version stays as `….before` until the next write. A full disk or a power cut at any step leaves either the old version or the
//! new one intact. Processes take turns by locking a separate file.

use std::fs::{self, File, TryLockError};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::thread::JoinHandle;
use std::time::Duration;

use super::Place;

/// The file operations needed to replace a file. Tests use an implementation that injects failures.
trait Disk {
    /// Creates or truncates the file and writes `bytes` to it.
    fn write(&mut self, name: &str, bytes: &[u8]) -> io::Result<()>;
    /// Flushes the file's contents to disk (fsync).
    fn sync(&mut self, name: &str) -> io::Result<()>;
    /// Renames a file, replacing any file called `to`.
    fn rename(&mut self, from: &str, to: &str) -> io::Result<()>;
    /// Syncs the directory, which makes earlier renames durable.
    fn sync_directory(&mut self) -> io::Result<()>;
    /// Removes a file.
    fn remove(&mut self, name: &str) -> io::Result<()>;
    /// Reads a file.
    fn read(&self, name: &str) -> io::Result<Vec<u8>>;
}

/// Returns the name of the backup file that holds the previous version of the file `name`.
fn backup_file_name(name: &str) -> String {
    format!("{name}.before")
}

/// Replaces a file in a crash-safe way. `pid` keeps the temporary files of concurrent processes apart.
fn replace_atomically(disk: &mut impl Disk, name: &str, pid: u32, bytes: &[u8]) -> io::Result<()> {
    let temp_name = format!("{name}.{pid}.part");
    let written = disk.write(&temp_name, bytes).and_then(|()| disk.sync(&temp_name));
    if let Err(error) = written {
        // The temporary file may never have been created.
        let _ = disk.remove(&temp_name);
        return Err(error);
    }
    match disk.rename(name, &backup_file_name(name)) {
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    disk.rename(&temp_name, name)?;
    disk.sync_directory()
}

/// Reads a file. Falls back to the previous version if a replacement was interrupted between its two renames.
fn read_with_backup_fallback(disk: &impl Disk, name: &str) -> Option<String> {
    let bytes = disk.read(name).or_else(|_| disk.read(&backup_file_name(name))).ok()?;
    Some(String::from_utf8_lossy(&bytes).into_owned())
}

/// A directory in the real file system.
#[derive(Clone)]
struct RealDisk(PathBuf);

impl Disk for RealDisk {
    fn write(&mut self, name: &str, bytes: &[u8]) -> io::Result<()> {
        File::create(self.0.join(name))?.write_all(bytes)
    }

    fn sync(&mut self, name: &str) -> io::Result<()> {
        // Windows can only sync a file that is open for writing.
        File::options().write(true).open(self.0.join(name))?.sync_all()
    }

    fn rename(&mut self, from: &str, to: &str) -> io::Result<()> {
        fs::rename(self.0.join(from), self.0.join(to))
    }

    fn sync_directory(&mut self) -> io::Result<()> {
        // Only Unix can open a directory as a file.
        if cfg!(unix) { File::open(&self.0)?.sync_all() } else { Ok(()) }
    }

    fn remove(&mut self, name: &str) -> io::Result<()> {
        fs::remove_file(self.0.join(name))
    }

    fn read(&self, name: &str) -> io::Result<Vec<u8>> {
        fs::read(self.0.join(name))
    }
}

/// Stores values as files in the app's data directory.
pub struct FolderStorage {
    disk: Option<RealDisk>,
    /// The background write in progress, if any.
    pending_write: Option<JoinHandle<Result<(), String>>>,
    /// The error of a background write, until it is reported.
    failure: Option<String>,
    /// The locked file. Closing it releases the lock.
    lock: Option<File>,
}

impl Default for FolderStorage {
    /// Uses the platform's standard directory for application data.
    fn default() -> Self {
        let folder = eframe::storage_dir("potholes").filter(|folder| fs::create_dir_all(folder).is_ok());
        Self::in_folder(folder)
    }
}

/// The age above which a temporary file is deleted, on the assumption that a killed process left it behind.
const TEMP_FILE_MAX_AGE: Duration = Duration::from_secs(3_600);

const LOCK_FILE_NAME: &str = "potholes.lock";
/// How often and at what interval a save tries to lock. It then goes ahead, so that a suspended process cannot block it forever.
const LOCK_ATTEMPTS: u32 = 500;
const LOCK_RETRY_INTERVAL: Duration = Duration::from_millis(10);

impl FolderStorage {
    fn in_folder(folder: Option<PathBuf>) -> Self {
        if let Some(folder) = &folder {
            remove_stale_temp_files(folder);
        }
        Self { disk: folder.map(RealDisk), pending_write: None, failure: None, lock: None }
    }

    fn is_writing(&self) -> bool {
        self.pending_write.as_ref().is_some_and(|write| !write.is_finished())
    }

    fn wait_for_pending_write(&mut self) {
        if let Some(Ok(Err(error))) = self.pending_write.take().map(JoinHandle::join) {
            self.failure = Some(error);
        }
    }
}

fn remove_stale_temp_files(folder: &Path) {
    for file in fs::read_dir(folder).into_iter().flatten().flatten() {
        let is_part = file.file_name().to_string_lossy().ends_with(".part");
        let age = file.metadata().and_then(|about| about.modified()).ok().and_then(|at| at.elapsed().ok());
        if is_part && age.is_some_and(|age| age > TEMP_FILE_MAX_AGE) {
            // Another process may have removed it first.
            let _ = fs::remove_file(file.path());
        }
    }
}

/// Returns the name of the file that stores the value for the key `name`.
fn file_name_for_key(name: &str) -> String {
    format!("{name}.json")
}

fn write_file(mut disk: RealDisk, name: &str, text: &str) -> Result<(), String> {
    let written = replace_atomically(&mut disk, name, std::process::id(), text.as_bytes());
    written.map_err(|error| format!("writing {} failed ({error})", disk.0.join(name).display()))
}

impl Place for FolderStorage {
    fn read(&self, name: &str) -> Option<String> {
        read_with_backup_fallback(self.disk.as_ref()?, &file_name_for_key(name))
    }

    fn before(&self, name: &str) -> Option<String> {
        read_with_backup_fallback(self.disk.as_ref()?, &backup_file_name(&file_name_for_key(name)))
    }

    fn write(&mut self, name: &str, text: &str) -> Result<(), String> {
        self.wait_for_pending_write();
        let disk = self.disk.clone().ok_or("this system has no folder for application data")?;
        write_file(disk, &file_name_for_key(name), text)
    }

    fn write_soon(&mut self, name: &str, text: &str) -> Result<(), String> {
        self.wait_for_pending_write();
        let disk = self.disk.clone().ok_or("this system has no folder for application data")?;
        let (name, text) = (file_name_for_key(name), text.to_owned());
        let lock = self.lock.take();
        self.pending_write = Some(std::thread::spawn(move || {
            let written = write_file(disk, &name, &text);
            drop(lock);
            written
        }));
        Ok(())
    }

    fn wrong(&mut self) -> Option<String> {
        if !self.is_writing() {
            self.wait_for_pending_write();
        }
        self.failure.take()
    }

    fn lock(&mut self, may_wait: bool) -> bool {
        if self.is_writing() && !may_wait {
            return false;
        }
        self.wait_for_pending_write();
        let open = |disk: &RealDisk| {
            File::options().write(true).create(true).truncate(false).open(disk.0.join(LOCK_FILE_NAME)).ok()
        };
        // A folder that cannot be locked may still be writable. If it is not, the write says why.
        let Some(file) = self.disk.as_ref().and_then(open) else { return true };
        for _ in 0..LOCK_ATTEMPTS {
            match file.try_lock() {
                Err(TryLockError::WouldBlock) if may_wait => std::thread::sleep(LOCK_RETRY_INTERVAL),
                Err(TryLockError::WouldBlock) => return false,
                Ok(()) | Err(TryLockError::Error(_)) => break,
            }
        }
        self.lock = Some(file);
        true
    }

    fn unlock(&mut self) {
        self.lock = None;
    }

    fn remove(&mut self, name: &str) {
        self.wait_for_pending_write();
        if let Some(disk) = &mut self.disk {
            for name in [file_name_for_key(name), backup_file_name(&file_name_for_key(name))] {
                // The file may not exist.
                let _ = disk.remove(&name);
            }
        }
    }
}

impl Drop for FolderStorage {
    fn drop(&mut self) {
        // It is too late to report an error.
        self.wait_for_pending_write();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;

    /// An in-memory disk that fails after a set number of steps, where each byte written is one step. A power cut loses unsynced
    /// data.
    #[derive(Clone, Default)]
    struct FaultyDisk {
        files: BTreeMap<String, (Vec<u8>, bool)>,
        steps_left: usize,
        /// Whether the failure kills the process, so that not even cleanup runs.
        dead: bool,
    }

    impl FaultyDisk {
        fn step(&mut self) -> io::Result<()> {
            if self.steps_left == 0 {
                return Err(io::Error::from(ErrorKind::StorageFull));
            }
            self.steps_left -= 1;
            Ok(())
        }

        fn after_power_cut(mut self) -> Self {
            for (bytes, synced) in self.files.values_mut() {
                if !*synced {
                    bytes.truncate(bytes.len() / 2);
                }
            }
            self
        }
    }

    impl Disk for FaultyDisk {
        fn write(&mut self, name: &str, bytes: &[u8]) -> io::Result<()> {
            self.step()?;
            self.files.insert(name.to_owned(), (Vec::new(), false));
            for byte in bytes {
                self.step()?;
                self.files.get_mut(name).unwrap().0.push(*byte);
            }
            Ok(())
        }
        fn sync(&mut self, name: &str) -> io::Result<()> {
            self.step()?;
            self.files.get_mut(name).unwrap().1 = true;
            Ok(())
        }
        fn rename(&mut self, from: &str, to: &str) -> io::Result<()> {
            self.step()?;
            let file = self.files.remove(from).ok_or(ErrorKind::NotFound)?;
            self.files.insert(to.to_owned(), file);
            Ok(())
        }
        fn sync_directory(&mut self) -> io::Result<()> {
            self.step()
        }
        fn remove(&mut self, name: &str) -> io::Result<()> {
            if !self.dead {
                self.files.remove(name);
            }
            Ok(())
        }
        fn read(&self, name: &str) -> io::Result<Vec<u8>> {
            self.files.get(name).map(|(bytes, _)| bytes.clone()).ok_or(ErrorKind::NotFound.into())
        }
    }

    #[test]
    fn a_full_disk_or_a_kill_at_any_step_leaves_the_old_text_or_the_new_one() {
        let (old, new) = ("old progress, all of it", "new progress, all of it and more");
        for dead in [false, true] {
            let mut disk = FaultyDisk { steps_left: usize::MAX, dead, ..FaultyDisk::default() };
            replace_atomically(&mut disk, "kept", 1, b"older still").unwrap();
            replace_atomically(&mut disk, "kept", 1, old.as_bytes()).unwrap();
            assert_eq!(read_with_backup_fallback(&disk, &backup_file_name("kept")).unwrap(), "older still");
            let (mut olds, mut news) = (0_usize, 0_usize);
            for steps in 0.. {
                let mut disk = FaultyDisk { steps_left: steps, ..disk.clone() };
                let written = replace_atomically(&mut disk, "kept", 1, new.as_bytes());
                let mut disk = disk.after_power_cut();
                let found = read_with_backup_fallback(&disk, "kept").unwrap();
                assert!(found == old || found == new, "after {steps} steps there is “{found}”");
                (olds, news) = (olds + usize::from(found == old), news + usize::from(found == new));
                // The next session must still be able to write.
                disk.steps_left = usize::MAX;
                replace_atomically(&mut disk, "kept", 2, new.as_bytes()).unwrap();
                assert_eq!(read_with_backup_fallback(&disk, "kept").unwrap(), new);
                if written.is_ok() {
                    assert_eq!(found, new);
                    break;
                }
            }
            assert!(olds > new.len() && news > 1, "{olds} ended with the old text, {news} with the new one");
        }
    }

    #[test]
    fn the_lock_lasts_from_a_read_until_the_background_write_has_finished() {
        let temporary = tempfile::tempdir().unwrap();
        let path = temporary.path().to_owned();
        let mut folders = [(); 2].map(|()| FolderStorage::in_folder(Some(path.clone())));
        let mut expected = String::new();
        for turn in [0, 1, 0, 0, 1, 0] {
            assert!(folders[turn].lock(true) && !folders[1 - turn].lock(false));
            assert_eq!(folders[turn].read("kept").unwrap_or_default(), expected);
            expected.push('x');
            folders[turn].write_soon("kept", &expected).unwrap();
            folders[turn].unlock();
        }
        drop(folders);
    }

    #[test]
    fn files_on_a_real_disk() {
        let temporary = tempfile::tempdir().unwrap();
        let path = temporary.path().to_owned();
        let mut folder = FolderStorage::in_folder(Some(path.clone()));
        assert_eq!(folder.read("kept"), None);
        folder.write("kept", "one").unwrap();
        folder.write_soon("kept", "two").unwrap();
        folder.write_soon("kept", "three").unwrap();
        drop(folder);
        let mut folder = FolderStorage::in_folder(Some(path.clone()));
        assert_eq!(
            (folder.read("kept").unwrap(), folder.before("kept").unwrap()),
            ("three".into(), "two".into())
        );
        assert_eq!(fs::read_dir(&path).unwrap().count(), 2, "nothing unfinished lies about");
        folder.remove("kept");
        assert_eq!(folder.read("kept"), None);
        temporary.close().unwrap();
        assert!(folder.write("kept", "four").unwrap_err().contains("failed"));
        folder.write_soon("kept", "four").unwrap();
        while folder.is_writing() {
            std::thread::yield_now();
        }
        assert!(folder.wrong().unwrap().contains("failed"));
        assert_eq!(folder.wrong(), None, "told once");
        assert!(FolderStorage::in_folder(None).write("kept", "five").unwrap_err().contains("no folder"));
    }
}
