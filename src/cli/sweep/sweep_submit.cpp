// conclave sweep submit FILE --jobs N: gives a sweep to Slurm, as an array of N parts and a job that merges them when
// they have ended. Returns at once. `cancel` takes it back.

#include <fmt/format.h>

#include "cli/commands.hpp"
#include "cli/sweep/sweep.hpp"
#include "core/utf8.hpp"
#include "process/shell_word.hpp"
#include "sweep/cluster/slurm.hpp"
#include "sweep/cluster/sweep_submission.hpp"
#include "sweep/sweep_campaign.hpp"
#include "sweep/sweep_known.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

struct SweepSubmitCommand {
  std::string file;
  std::string database;
  std::string journals;
  unsigned parts = 0;
  std::uint64_t confirm = 0;
  bool retry = false;
  bool dry_run = false;
  std::vector<std::string> options;  ///< of sbatch
};

/// `1-3,7,9-16`
std::string ranges_of(const std::set<std::uint32_t>& numbers) {
  std::string text;
  for (auto first = numbers.begin(); first != numbers.end();) {
    auto last = first;
    while (std::next(last) != numbers.end() && *std::next(last) == *last + 1) ++last;
    text += fmt::format("{}{}", text.empty() ? "" : ",", *first);
    if (last != first) text += fmt::format("-{}", *last);
    first = std::next(last);
  }
  return text;
}

/// Words for a shell, which keeps the variables in them.
std::string with_variables(const std::string& word) {
  return "\"" + word + "\"";
}

class SweepSubmit {
 public:
  SweepSubmit(const SweepSubmitCommand& command, const Campaign& campaign)
      : command_(command),
        campaign_(campaign),
        database_(command.database.empty() ? default_database(campaign.sweep.name) : fs::path(command.database)),
        former_(read_submission(database_)) {
    if (former_) next_ = *former_;
    if (command.parts > 0) next_.parts = command.parts;
    if (!command.journals.empty()) next_.journals = command.journals;
    if (next_.journals.empty()) next_.journals = default_journals(campaign.sweep.name).string();
    if (!command.dry_run &&
        find_bad_byte(next_.journals) != std::string_view::npos)  // what was submitted is kept as JSON
      throw UserError(
          fmt::format("{}: the name of this folder is no UTF-8: give another with `--journals`", next_.journals));
    if (next_.parts == 0) throw UserError("`--jobs N` is missing: in how many parts shall it be done?");
  }

  /// Throws UserError.
  int run() {
    const QueuedParts queued = former_ ? queued_parts(*former_) : QueuedParts();
    if (!queued.empty() && (former_->parts != next_.parts || former_->journals != next_.journals))
      throw UserError(
          fmt::format("jobs of this sweep in {} parts have not ended\n      = wait for them, or take them "
                      "back with `{} sweep cancel {}`",
                      former_->parts, program_name(), shell_word(command_.file)));
    std::set<std::uint32_t> parts = parts_to_do();
    std::erase_if(parts, [&](std::uint32_t part) { return queued.has(part); });
    if (parts.empty()) {
      fmt::print("nothing is missing{}\n", queued.empty() ? "" : " that is not being done");
      return kExitOk;
    }
    if (command_.dry_run) {
      print_commands(parts, queued);
      return kExitOk;
    }
    fs::create_directories(next_.journals);
    if (queued.empty()) next_.arrays.clear();
    next_.arrays.push_back(submit_job(array_options(parts)));
    write_submission(database_, next_);  // now: what follows may fail, and the array must be known
    next_.merge = submit_job(merge_options(next_.arrays.back(), queued));
    write_submission(database_, next_);
    fmt::print("submitted {} of {} parts as job {}; job {} merges them into {}\n", parts.size(), next_.parts,
               next_.arrays.back(), next_.merge, database_.string());
    return kExitOk;
  }

 private:
  std::set<std::uint32_t> parts_to_do() const {
    KnownRuns known(campaign_);
    known.read_database(database_);
    known.read_journals(find_journals(next_.journals, campaign_.sweep.name));
    return open_parts(campaign_, known, next_.parts, command_.retry);
  }

  /// What every job begins with; later options of sbatch prevail over earlier ones.
  std::vector<std::string> options(const std::string& name, const std::string& log) const {
    std::vector<std::string> all{"--job-name=" + name, "--output=" + (fs::path(next_.journals) / log).string(),
                                 "--open-mode=append", "--requeue"};
    all.insert(all.end(), command_.options.begin(), command_.options.end());
    return all;
  }

  std::vector<std::string> array_options(const std::set<std::uint32_t>& parts) const {
    std::string job =
        fmt::format("exec {} sweep run {} --shard {} --journals {} --jobs {}", program(), shell_word(command_.file),
                    with_variables(fmt::format("$SLURM_ARRAY_TASK_ID/{}", next_.parts)), shell_word(next_.journals),
                    with_variables("${SLURM_CPUS_PER_TASK:-1}"));
    if (fs::exists(database_)) job += " --db " + shell_word(database_.string());
    if (command_.confirm > 0) job += fmt::format(" --confirm {}", command_.confirm);
    if (command_.retry) job += " --retry";
    std::vector<std::string> all = options(campaign_.sweep.name, "slurm-%A_%a.log");
    all.insert(all.end(), {"--array=" + ranges_of(parts), "--wrap=" + job});
    return all;
  }

  /// One merge at a time: the next waits for the one before.
  std::vector<std::string> merge_options(const std::string& array, const QueuedParts& queued) const {
    std::vector<std::string> all = options(campaign_.sweep.name + "-merge", "slurm-%j.log");
    all.push_back("--dependency=afterany:" + array + (queued.merging ? ":" + former_->merge : ""));
    all.push_back(fmt::format("--wrap=exec {} sweep merge {} {}", program(), shell_word(database_.string()),
                              shell_word(next_.journals)));
    return all;
  }

  /// On other machines the PATH may be another.
  static std::string program() { return shell_word(fs::read_symlink("/proc/self/exe").string()); }

  void print_commands(const std::set<std::uint32_t>& parts, const QueuedParts& queued) const {
    const auto line = [](const std::vector<std::string>& words) {
      std::string text = "sbatch --parsable";
      for (const std::string& word : words) text += " " + shell_word(word);
      return text;
    };
    const std::string mark = "ARRAY";
    std::string merge = line(merge_options(mark, queued));
    merge.replace(merge.find("afterany:" + mark), 9 + mark.size(), "afterany:${array%%;*}");
    fmt::print("mkdir -p {}\narray=$({})\n{}\n", shell_word(next_.journals), line(array_options(parts)), merge);
  }

  const SweepSubmitCommand& command_;
  const Campaign& campaign_;
  const fs::path database_;
  const std::optional<Submission> former_;
  Submission next_;
};

int execute(const SweepSubmitCommand& command) {
  const auto campaign = load_campaign(command.file);
  if (!campaign || !is_confirmed(campaign->sweep, command.confirm)) return kExitUsage;
  return SweepSubmit(command, *campaign).run();
}

int cancel(const std::string& given) {
  const fs::path database = database_of(given);
  std::optional<Submission> submission = read_submission(database);
  const QueuedParts queued = submission ? queued_parts(*submission) : QueuedParts();
  if (queued.empty()) {
    fmt::print("no job of this sweep is running or waiting\n");
    return kExitOk;
  }
  std::vector<std::string> jobs = submission->arrays;
  if (!submission->merge.empty()) jobs.push_back(submission->merge);
  cancel_jobs(jobs);
  submission->arrays.clear();
  submission->merge.clear();
  write_submission(database, *submission);
  fmt::print("took back {} parts, of which {} were running; what they have done is kept\n",
             queued.running.size() + queued.waiting.size(), queued.running.size());
  return kExitOk;
}

}  // namespace

void add_sweep_submit(const Command& sweep) {
  auto command = std::make_shared<SweepSubmitCommand>();
  const Command submit = sweep.add("submit", "give the runs that are not done yet to Slurm, and return");
  submit.option("FILE", command->file, "sweep in YAML").shipped().required();
  submit.option("--jobs", command->parts, "parts to do it in, each a job of an array (default: as many as before)")
      .between(1, 1'000'000);
  submit.option("--db", command->database, "database for the results (default: results/NAME.sqlite)");
  submit.option("--journals", command->journals, "folder for what the parts find (default: results/NAME.parts)");
  submit.option("--confirm", command->confirm, "the number of runs of a sweep that has very many");
  submit.flag("--retry", command->retry, "do again what ended without results");
  submit.flag("--dry-run", command->dry_run, "print the commands instead");
  submit.option("OPTION", command->options, "after `--`: options of sbatch, such as --time=2:00:00 --mem=4G");
  submit.runs([command] { return execute(*command); });
}

void add_sweep_cancel(const Command& sweep) {
  auto database = std::make_shared<std::string>();
  const Command cancelled = sweep.add("cancel", "take back what was submitted");
  cancelled.option("DB", *database, "database, or the sweep's file").required();
  cancelled.runs([database] { return cancel(*database); });
}

}  // namespace conclave
