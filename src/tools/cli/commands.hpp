// The commands of `conclave`: each adds itself to the command line and, when called, leaves its exit code.
#pragma once

#include "tools/cli/command.hpp"

namespace conclave {

// Scripts rely on these.
inline constexpr int kExitOk = 0;
inline constexpr int kExitCheckFailed = 1;
inline constexpr int kExitUsage = 2;          ///< bad command line or bad scenario: nothing was run
inline constexpr int kExitInternal = 3;       ///< a fault of Conclave's own
inline constexpr int kExitInterrupted = 130;  ///< what a shell reports of a program that Ctrl-C ended

void add_run(const Command& app);
void add_validate(const Command& app);
void add_test(const Command& app);
void add_swarm(const Command& app);
void add_explore(const Command& app);
void add_shrink(const Command& app);
void add_sweep(const Command& app);
void add_diff(const Command& app);
void add_report(const Command& app);
void add_waits(const Command& app);
void add_trace(const Command& app);
void add_table(const Command& app);
void add_list(const Command& app);
void add_explain(const Command& app);
void add_schema(const Command& app);
void add_maelstrom(const Command& app);
void add_new(const Command& app);
void add_completion(const Command& app);
void add_manual(const Command& app);

}  // namespace conclave
