//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

macro_rules! aliases {
    (descent) => { sim::renamed! {
        use Descent => DistributedTraining;
        use sum => gradient_sum;
        impl Timer {
            Beat => Heartbeat;
            Again => ResendTimeout;
            Look => CheckWorkerLiveness;
            Piece => WriteNextCheckpointPart;
            Next => StartNextStep;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (descent::gradient_sum) => { sim::renamed! {
        fn part(chunk_index: usize, chunk_count: usize) -> Range<usize> => weight_range_of_chunk;
        struct Sum => GradientSum;
        impl GradientSum {
            fn is_right(&self) -> bool => has_valid_checksum;
            fn miscounted(&self) -> Self => with_flipped_bit;
            fn weights(&self) -> Weights => to_gradient_array;
        }
    } };
    (descent::invariants) => { sim::renamed! {
        impl Invariant {
            OneMachine => WeightsMatchSingleMachine;
            Once => SampleProcessedOncePerStep;
            Kept => CheckpointSurvivesCrash;
            Waits => SometimesGradientIsLate;
            GivenUp => SometimesFailedWorkerRemoved;
            Found => SometimesCorruptGradientDetected;
            NoSamples => SometimesWorkerGetsNoSamples;
            Again => SometimesStepsRepeated;
            Refused => SometimesTrainingRequestRejected;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (descent::learning) => { sim::renamed! {
        impl Model {
            fn for_step(&self, step: u64, settings: &Settings) -> Option<&Weights> => weights_for_step;
            fn learn(&mut self, sum: &Weights, settings: &Settings) => apply_gradient;
            fn learn_alone(&mut self, settings: &Settings) => train_single_machine_step;
        }
    } };
    (descent::message) => { sim::renamed! {
        use Ask => ClientRequest;
        use Answer => ServerResponse;
        impl ClientRequest { Read => ReadTrainingProgress; }
        impl ServerResponse { Busy => TooManyPendingSteps; }
    } };
    (descent::model) => { sim::renamed! {
        const WEIGHTS: usize => WEIGHT_COUNT;
        const NAMES: [&str; WEIGHT_COUNT] => WEIGHT_NAMES;
        const RIGHT: [i64; WEIGHT_COUNT] => GROUND_TRUTH_WEIGHTS;
        const ONE: i64 => FIXED_POINT_SCALE;
        impl Model { fn off(&self) -> u64 => loss; }
    } };
    (descent::server) => { sim::renamed! {
        struct Server => ParameterServer;
        impl ParameterServer {
            fn store(&self) -> &ServerDurableState => stored_state;
            fn members(&self) -> impl ExactSizeIterator<Item = ActorId> => active_workers;
            fn writing(&self) -> Option<u64> => pending_checkpoint_step;
        }
    } };
    (descent::settings) => { sim::renamed! {
        use Exchange => GradientExchange;
        const MOST: u64 => MAX_STEPS_PER_REQUEST;
        const BARRED: Span => QUARANTINE_DURATION;
        impl GradientExchange { Ring => RingAllReduce; Server => ParameterServer; }
        impl Settings {
            const SERVER: ActorId => SERVER_NODE;
            fn all_workers(&self) -> impl Iterator<Item = ActorId> + Clone + use<> => worker_ids;
            fn samples_of(&self, step: u64) -> std::ops::Range<u64> => sample_range_for_step;
            fn recovery(&self) -> Span => recovery_time_bound;
            fn is_timely(&self) -> bool => timeouts_allow_progress;
        }
    } };
    (descent::store) => { sim::renamed! {
        const PIECES: u8 => PARTS_PER_CHECKPOINT;
        use Write => ServerDiskRecord;
        struct Store => ServerDurableState;
        impl ServerDurableState {
            fn step(&self) -> u64 => checkpoint_step;
            fn off(&self) -> u64 => checkpoint_loss;
        }
    } };
    (descent::worker) => { sim::renamed! {
        struct Step => GradientSumProgress;
        impl Worker {
            fn takes_part(&self) -> bool => has_joined_training;
            fn before(&self, me: ActorId) -> ActorId => previous_in_ring;
            fn added(&self) -> impl Iterator<Item = u16> => workers_summed_per_chunk;
        }
    } };
}

pub(crate) use aliases;
