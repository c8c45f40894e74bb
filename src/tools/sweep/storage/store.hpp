// The results of a sweep in an SQLite file. One process writes it, others may read meanwhile. A run is there completely
// or not at all, whenever the process is killed. If a reader blocks the writer, that waits, and says so on standard
// error.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/user_error.hpp"
#include "tools/sweep/storage/plan.hpp"
#include "tools/sweep/storage/run_record.hpp"

namespace conclave {

/// Of the tables. A database of another version is refused: nothing is guessed.
inline constexpr int kStoreSchema = 1;

/// A database that cannot be used; the text names it and says what to do.
struct StoreError : UserError {
  using UserError::UserError;
};

class Store {
 public:
  enum class Access { read, write };

  /// Opens the file, and creates it for writing. Throws StoreError: another process writes to it, it is no database of
  /// sweeps, it has another schema, it cannot be written.
  Store(const std::filesystem::path& file, Access access);
  ~Store();
  Store(const Store&) = delete;
  Store& operator=(const Store&) = delete;

  const std::filesystem::path& file() const;
  /// Writes a copy of the database, which appears completely or not at all. Throws StoreError.
  void copy_to(const std::filesystem::path& copy) const;

  /// Says what the current campaign and its points are. Runs of former ones stay. Call keep_runs_of_other_release()
  /// first. Throws StoreError.
  void plan(const SweepPlan& plan);
  bool has_plan() const;
  /// The same as it was said last. Throws StoreError if nothing was.
  SweepPlan plan() const;
  /// The plan's Provenance::version, without reading its points.
  std::string version() const;

  /// Adds runs, all or none; a run that is there is replaced, unless by one without results. Throws StoreError,
  /// also as require_file() does; the copy then has these runs too.
  void add(const std::vector<RunRecord>& runs);
  /// Moves the write-ahead log into the file, as far as readers allow, so that the file alone has the runs after a
  /// kill. It syncs the disk if the log has anything new.
  void checkpoint();
  /// If the file was removed, renamed or replaced since it was opened, saves a copy of it under a new name, and throws
  /// a StoreError that names the copy.
  void require_file();
  /// Hides what the plan's stop rule would not have asked for: runs of an earlier version of it. To be called when runs
  /// have been added.
  void hide_surplus();
  /// The files that runs of the current campaign depend on, see RunRecord::inputs.
  std::vector<RunInput> run_inputs() const;
  /// Removes the runs that used this version of a file from the current campaign. They stay in the database, where
  /// other_runs() counts them.
  void supersede_runs_using(const RunInput& input);
  /// The same for all runs of these points. Afterwards with_results_of() and with_whole_results() find none of the
  /// runs stored so far.
  void supersede_points(const std::vector<std::size_t>& points);
  /// Calls visit for each run of the current campaign whose point is in the plan, by point and seed. What is hidden is
  /// left out unless it is wanted too. If the sweep names no metrics, a run also gets the counts of 0 that it does not
  /// list and another run does.
  void each_run(const std::function<void(RunRecord&&)>& visit, bool hidden = false) const;
  /// Calls visit with the number and RunRecord::settings of each point of the plan that has settings, in their order.
  void each_point_settings(const std::function<void(std::size_t, const std::string&)>& visit) const;
  /// Calls visit for each run that belongs to the campaign and to a point of `plan`, which need not be the current one.
  void each_run_of(const SweepPlan& plan, const std::function<void(RunRecord&&)>& visit) const;
  /// The runs of any sweep that were made of this, see RunRecord::resolved. Their places are those in their own sweeps.
  /// Those of `point` come first. Runs that this object has added are left out, so that the result does not depend on
  /// the order in which runs end.
  std::vector<RunRecord> with_results_of(const std::string& resolved, const Point& point) const;
  /// The run with this RunRecord::results_key, if its whole results are stored.
  std::optional<RunRecord> with_whole_results(const std::string& results_key) const;
  std::size_t points_without_runs() const;
  /// Runs of other programs, scenarios or metrics, which are kept but not shown.
  std::size_t other_runs() const;

 private:
  struct Parts;
  [[noreturn]] void save_copy_and_fail(const std::vector<RunRecord>& further_runs);

  std::unique_ptr<Parts> parts_;
};

/// Whether the file system is shared between machines, where SQLite's write-ahead log fails.
bool is_network_file_system(const std::filesystem::path& folder);

}  // namespace conclave
