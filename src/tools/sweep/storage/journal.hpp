// What one shard of a sweep has found, for machines that share nothing but a folder: a file of JSON lines, to which one
// process appends. It has a hidden name until the shard is complete. `merge` folds journals into a database.
//
// Each line is {"hash":"…","line":{…}}: a line that was cut off or damaged is noticed, and the others hold.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tools/sweep/running/shard.hpp"
#include "tools/sweep/storage/plan.hpp"

namespace conclave {

class JournalWriter {
 public:
  /// Creates a file of its own in `folder`. Throws OutputError.
  JournalWriter(const std::filesystem::path& folder, const SweepPlan& plan, Shard shard);
  ~JournalWriter();
  JournalWriter(const JournalWriter&) = delete;
  JournalWriter& operator=(const JournalWriter&) = delete;

  /// Throws OutputError; what was added before is safe.
  void add(const std::vector<RunRecord>& runs);
  /// Gives the file its name: the shard is complete.
  std::filesystem::path publish();

 private:
  void append(const std::string& text);

  std::filesystem::path partial_;
  std::filesystem::path target_;
  int file_ = -1;
};

/// A plan, and how journals with just that plan begin: a plan can have a million points, and is read once.
class JournalHead {
 public:
  explicit JournalHead(SweepPlan plan);
  const std::shared_ptr<const SweepPlan>& plan() const { return plan_; }
  bool begins(const std::filesystem::path& journal) const;
  bool is(std::string_view first_line) const { return first_line.starts_with(beginning_); }

 private:
  std::shared_ptr<const SweepPlan> plan_;
  std::string beginning_;
};

struct Journal {
  std::shared_ptr<const SweepPlan> plan;  ///< null if the file is no journal
  std::vector<RunRecord> runs;
  /// `FILE:LINE: …`; the runs of good lines are there all the same. That a killed process has left half a line is none.
  std::vector<std::string> problems;
};

/// `known` is the head that the journal may have.
Journal read_journal(const std::filesystem::path& file, const JournalHead* known = nullptr);

/// Sorts journals by the time of their last change, the latest last: a later run replaces an earlier one.
void sort_by_age(std::vector<std::filesystem::path>& journals);

/// The journals of a sweep, complete ones and what killed processes left, sorted by age.
std::vector<std::filesystem::path> find_journals(const std::filesystem::path& folder, const std::string& sweep);
/// Those of them that can hold runs of a shard: its own, and those of other plans or other numbers of shards.
std::vector<std::filesystem::path> find_journals(const std::filesystem::path& folder, const JournalHead& head,
                                                 Shard shard);

/// Moves the journals of a sweep into the subfolder `superseded`, where no merge of `folder` finds them. Throws
/// OutputError.
void supersede_journals(const std::filesystem::path& folder, const std::string& sweep);

}  // namespace conclave
