// Several runs in one process. SimGrid's engine can be destroyed and built again, but its settings and plugins belong
// to the process. So runs can follow each other only until one of them leaves such state behind.
//
// A fork, its page faults and a process's first engine cost several times as much as a run of one request. Each run
// still builds its own engine, so it takes the same path as `conclave run`. Keeping one engine, as the search's
// rehearse() does, would fix the platform, which most sweeps vary, and would only estimate computations and flows.
//
// Code that touches state of the process calls require_own_process(). That retires a fresh worker after its run, and
// aborts the run in a used one, so that it begins twice. Under an untested version of SimGrid, every run that moves the
// clock does so (platform/simgrid_clock.cpp). tests/cli/sweeps/shared_workers_test.py compares runs in shared and in
// separate processes.
#pragma once

namespace conclave {

/// Ends a run that needs a fresh process and does not have one. It is no std::exception, so that no handler takes it
/// for the result of the run.
struct ProcessIsUsed {};

/// A process that does several runs must call this before each.
void begin_run_in_process();

/// The current run must be the only one of its process. Throws ProcessIsUsed if it is not the first.
void require_own_process();

/// Whether the current run follows another one. If it then crashes, it is repeated in a fresh process.
bool process_is_used();

/// Whether another run may follow.
bool process_is_reusable();

}  // namespace conclave
