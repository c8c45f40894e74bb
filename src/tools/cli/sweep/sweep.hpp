// The commands of `conclave sweep`. Each has its own file.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "tools/cli/command.hpp"
#include "tools/sweep/campaign.hpp"
#include "tools/sweep/design/where.hpp"
#include "tools/sweep/running/precision_tally.hpp"
#include "tools/sweep/statistics/tally.hpp"
#include "tools/sweep/storage/locations.hpp"
#include "tools/sweep/storage/store.hpp"

namespace conclave {

struct SweepRunState;

void add_sweep_plan(const Command& sweep);
void add_sweep_run(const Command& sweep);
void add_sweep_sensitivity(const Command& sweep);
void add_sweep_status(const Command& sweep);
void add_sweep_export(const Command& sweep);
void add_sweep_merge(const Command& sweep);
void add_sweep_submit(const Command& sweep);
void add_sweep_cancel(const Command& sweep);

/// Prints the errors or warnings of a sweep file. Returns nothing if it has errors.
std::optional<Campaign> open_campaign(const std::string& file, SweepUse use);
/// This overload validates every point too.
std::optional<Campaign> open_campaign(const std::string& file);
/// Returns false after printing the errors of the selected points.
bool has_valid_points(const Campaign& campaign, const Where& where);

/// The argument of a command that takes either a database or a sweep file.
struct SweepSource {
  std::filesystem::path database;
  std::optional<Campaign> campaign;  ///< It is set if a sweep file was given.

  /// The plan to show. Throws UserError if the database does not match the sweep file.
  SweepPlan plan(const Store& store) const;
};
/// `database` is the option `--db`. Throws UserError.
std::filesystem::path source_database(const std::string& given, const std::string& database);
SweepSource open_source(const std::string& given, const std::string& database);

/// Throws OutputError if `target` is an input of the sweep or belongs to a database. The message recommends `option`.
void check_sweep_output(const std::filesystem::path& target, const SweepSource& source, const Store& store,
                        const SweepPlan& plan, std::string_view option);

/// The `--where` of a command, which may be empty. The runs in `store` may name checkers that this program does not
/// have. Throws UserError.
Where chosen_by(const std::string& written, const SweepPlan& plan, const Store* store = nullptr);
/// Works as chosen_by() does, for commands that select points. Warns of conditions on runs.
Where points_chosen_by(const std::string& written, const SweepPlan& plan);

/// A very large sweep must be confirmed by its number of runs, because a grid grows quickly. Returns false after
/// printing that.
bool is_confirmed(const Sweep& sweep, std::uint64_t confirmed);

/// Throws UserError if the sweep searches for a limit, whose runs depend on each other.
void require_divisible(const Sweep& sweep);

/// The line of progress: the runs that are done, their rate, and the time left.
std::string sweep_progress_text(const SweepRunState& state, double seconds);
/// The ranking of settings if the sweep has `sensitivity`, and otherwise compare_points() and setting_notes(). A
/// ranking needs all runs, so a selection gets the latter too.
std::string sweep_answer_text(const Store& store, const SweepPlan& plan, const Where& where);

void print_sweep_warning(const std::string& text);
void print_sweep_note(const std::string& text);

/// Prints the failed checks and the missed expectations, each with an example and the command that reproduces it.
void print_failed_checks(const RunTally& tally, const SweepPlan& plan);
/// Also prints the most frequent warnings and notes.
void print_checks_and_warnings(const RunTally& tally, const SweepPlan& plan);
/// Prints how many points reached the stop rule's precision, and that of the least precise ones.
void print_precision(const PrecisionTally& tally, const SweepPlan& plan);
void print_plan_notes(const SweepPlan& plan);

}  // namespace conclave
