//! The names of the icons that commands, faults and moves are shown with.

macro_rules! icons {
    ($($(#[$doc:meta])* $name:ident,)*) => {
        /// The available icons.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
        pub enum Icon { $($(#[$doc])* $name,)* }

        impl Icon {
            /// Every icon, in declaration order.
            pub const ALL: &'static [Self] = &[$(Self::$name,)*];
        }
    };
}

icons! {
    /// The program's logo: a ring with a dot, like a pothole seen from above.
    Logo,
    /// A leader.
    LeaderCrown,
    /// A stale leader, from an older term.
    StaleLeaderCrown,
    /// Resume playback.
    Play,
    /// Pause playback, or a paused node.
    Pause,
    /// Step back one event.
    StepBack,
    /// Step forward one event.
    StepForward,
    /// Jump to the start of the run.
    ToStart,
    /// Jump to the end of the run.
    ToEnd,
    /// Jump to the previous important event.
    PreviousEvent,
    /// Jump to the next important event.
    NextEvent,
    /// A link to this run.
    Link,
    /// Switch between the dark and light themes.
    Theme,
    /// A guarantee holds: a check mark in a disc.
    GuaranteeHolds,
    /// A guarantee is violated: a cross in a disc.
    GuaranteeViolated,
    /// A guarantee is undecided: a dash in a ring.
    GuaranteeUndecided,
    /// A magnifying glass.
    Search,
    /// Three horizontal lines.
    Menu,
    /// Three dots, for further options.
    More,
    /// Expand upwards.
    ChevronUp,
    /// Expand downwards.
    ChevronDown,
    /// Go back.
    ChevronLeft,
    /// Go forward.
    ChevronRight,
    /// Close or remove.
    Close,
    /// A check mark, for something completed.
    Check,
    /// A marked moment.
    Flag,
    Undo,
    Redo,
    ArrowUp,
    ArrowDown,
    ArrowLeft,
    /// Also means "waiting for".
    ArrowRight,
    /// Add or increase.
    Plus,
    /// Remove or decrease.
    Minus,
    /// Settings.
    Gear,
    /// Copy or duplicate.
    Copy,
    /// A crash.
    Lightning,
    /// Restart a node.
    Restart,
    /// Manual control, such as a held message.
    Hand,
    /// A network partition.
    Scissors,
    /// A slow node.
    Snail,
    /// A clock fault or a delay.
    Clock,
    /// A disk fault.
    Disk,
    /// A branch of the run.
    Branch,
    /// Help, or Byzantine behaviour.
    Question,
}
