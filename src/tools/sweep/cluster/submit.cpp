#include "tools/sweep/cluster/submit.hpp"

#include <fmt/format.h>

#include <charconv>
#include <exception>
#include <numeric>

#include "core/text/join_text.hpp"
#include "core/text/utf8.hpp"
#include "core/text/wording.hpp"
#include "simulator/process/shell_word.hpp"
#include "tools/sweep/cluster/sbatch_options.hpp"
#include "tools/sweep/cluster/slurm.hpp"
#include "tools/sweep/cluster/slurm_log.hpp"
#include "tools/sweep/cluster/submission.hpp"
#include "tools/sweep/storage/kept_runs.hpp"
#include "tools/sweep/storage/known_runs.hpp"
#include "tools/sweep/storage/locations.hpp"
#include "tools/sweep/storage/store.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// Options of sbatch that make sense for one submission only.
constexpr std::string_view kOptionsNotKept[] = {"dependency", "begin", "deadline", "hold"};

/// The N of `--array=RANGE%N`; 0 if there is none.
std::uint32_t throttle_of(const std::string& array) {
  const std::size_t percent = array.find('%');
  if (percent == std::string::npos) return 0;
  std::uint32_t limit = 0;
  const auto [end, failed] = std::from_chars(array.data() + percent + 1, array.data() + array.size(), limit);
  if (failed != std::errc() || end != array.data() + array.size())
    throw UserError(fmt::format("--array={}: expected a number after `%`", array));
  return limit;
}

/// The absolute path of this program, because the PATH may differ on the compute nodes.
std::string program_for_jobs() {
  return shell_word(fs::read_symlink("/proc/self/exe").string());
}

class SweepSubmitter {
 public:
  SweepSubmitter(const Campaign& campaign, const SubmitOptions& options,
                 const std::function<void(const std::string&)>& note)
      : campaign_(campaign),
        hash_(campaign.plan.provenance.campaign()),
        options_(options),
        note_(note),
        former_(read_submission(options.database).value_or(Submission{})),
        next_(former_) {
    if (options.parts > 0) next_.parts = options.parts;
    if (!options.journals.empty()) next_.journals = options.journals;
    if (next_.journals.empty()) next_.journals = default_journals(campaign.sweep.name).string();

    if (!options.dry_run && find_bad_byte(next_.journals) != std::string_view::npos)  // the record is JSON
      throw UserError(
          fmt::format("{}: this folder's name is not UTF-8: choose another with `--journals`", next_.journals));
    if (next_.parts == 0) throw UserError("`--jobs N` is missing: it is the number of jobs that share the sweep");
    if (options.force && options.dry_run) throw UserError("`--force` changes the database, so it excludes `--dry-run`");
    read_sbatch_options();
  }

  SubmitResult run() {
    const std::exception_ptr no_answer = ask_slurm();
    check_queue();
    if (campaign_.sweep.until && campaign_.sweep.points.size() < next_.parts)
      note_(fmt::format("a sweep with a stop rule is divided by points, so at most {} of the {} have work",
                        campaign_.sweep.points.size(), counted(next_.parts, "job")));

    if (!options_.dry_run) keep_earlier_runs();
    if (options_.force) supersede_everything();
    KnownRuns known(campaign_);
    known.read_all(options_.database, next_.journals);
    std::set<std::uint32_t> parts = open_parts(campaign_, known, next_.parts, options_.retry);
    if (no_answer && !parts.empty()) std::rethrow_exception(no_answer);
    std::erase_if(parts, [&](std::uint32_t part) { return queued_.has(part); });

    const bool is_merged = queued_.merging || known.database_is_current() || options_.dry_run;
    check_changed_options(!parts.empty() || (!is_merged && !queued_.jobs.empty()));
    if (!parts.empty() || !queued_.jobs.empty()) hand_over_converted_runs(known, parts);

    result_ = {.parts_submitted = parts.size(), .parts = next_.parts, .jobs_queued = !queued_.jobs.empty()};
    if (!parts.empty()) {
      submit_parts(parts);
    } else if (is_merged) {
      return result_;
    } else if (queued_.jobs.empty()) {
      update_database(known);
    } else {
      resume_record();
      submit_merge();  // the earlier merge job failed to be submitted, or belongs to another campaign
    }
    return result_;
  }

 private:
  void read_sbatch_options() {
    SbatchOptions given(options_.sbatch);
    if (options_.reset_options) next_.max_running = 0;
    if (const auto array = given.take("array")) {
      if (!array->starts_with('%'))
        note_("`--jobs` sets the range of the array; of `--array`, only a limit `%N` is used");
      if (const std::uint32_t limit = throttle_of(*array)) {
        next_.max_running = limit;
        if (options_.max_running > 0 && options_.max_running != limit)
          note_(fmt::format("`--max-running {}` overrides the limit `%{}` of `--array`", options_.max_running, limit));
      }
    }
    if (options_.max_running > 0) next_.max_running = options_.max_running;
    if (given.take("wrap")) note_("`--wrap` is not used: the jobs run the sweep");

    if (!options_.reset_options) sbatch_ = SbatchOptions(former_.options);
    sbatch_.update(given);
    if (sbatch_.words() != given.words())
      inherited_note_ = "sbatch options, with those of the previous submission: " + join_text(sbatch_.words(), " ");

    SbatchOptions kept = sbatch_;
    for (const std::string_view name : kOptionsNotKept) kept.take(name);
    next_.options = kept.words();
    user_dependency_ = sbatch_.take("dependency").value_or("");
  }

  /// Returns Slurm's error instead of throwing it, because a finished sweep needs no Slurm.
  std::exception_ptr ask_slurm() {
    try {
      queued_ = queued_parts(former_, hash_);
      return nullptr;
    } catch (const SlurmError&) {
      if (options_.force) throw;
      return std::current_exception();
    }
  }

  std::string cancel_command() const {
    return fmt::format("`{} sweep cancel {}`", program_name(), shell_word(options_.database.string()));
  }

  /// A job keeps the options with which it was submitted, so a change needs a new job.
  void check_changed_options(bool submits_job) const {
    if (submits_job && !inherited_note_.empty()) note_(inherited_note_);

    const SbatchOptions before(former_.options), after(next_.options);
    std::vector<std::string> changed = after.words_not_in(before);
    if (next_.max_running != former_.max_running && next_.max_running > 0)
      changed.push_back(fmt::format("--max-running {}", next_.max_running));
    if (options_.reset_options && (!before.words_not_in(after).empty() || next_.max_running != former_.max_running))
      changed.emplace_back("--reset-options");
    if (changed.empty() || former_.parts == 0) return;

    const std::size_t queued = queued_.running.size() + queued_.waiting.size();
    const std::string words = join_text(changed, " ");
    if (submits_job) {
      if (queued > 0) note_(fmt::format("`{}` does not apply to the {} in the queue", words, counted(queued, "part")));
      return;
    }

    throw UserError(
        queued == 0 && !queued_.merging
            ? fmt::format("no task would get `{}`, because no run is missing\n      = leave it out", words)
            : fmt::format("no task would get `{}`, because queued jobs keep their options\n      = run {}, which keeps "
                          "the finished runs, and then submit again",
                          words, cancel_command()));
  }

  /// The merge job reads only journals of this campaign, so the runs with converted metrics need one. A dry run writes
  /// nothing, and leaves their conversion to the tasks.
  void hand_over_converted_runs(const KnownRuns& known, std::set<std::uint32_t>& parts) const {
    const std::vector<RunRecord> runs = known.converted_runs();
    if (runs.empty()) return;

    if (!options_.dry_run) {
      JournalWriter journal(next_.journals, campaign_.plan, Shard{});
      journal.add(runs);
      journal.publish();
    } else if (!parts.empty()) {
      for (const RunRecord& run : runs) {
        const auto repetition = static_cast<std::uint32_t>(run.seed - campaign_.plan.first_seed(run.point));
        const std::uint32_t part = shard_of(campaign_.sweep, next_.parts, run.point, repetition);
        if (!queued_.has(part)) parts.insert(part);
      }
    }
  }

  void check_queue() const {
    const bool same_cluster = sbatch_.find("clusters") == SbatchOptions(former_.options).find("clusters");
    const bool compatible = former_.parts == next_.parts && former_.journals == next_.journals && same_cluster;
    if (queued_.jobs.empty()) return;

    if (!compatible || options_.force)
      throw UserError(fmt::format("jobs of this sweep in {} parts have not ended\n      = wait for them, or run {}",
                                  former_.parts, cancel_command()));
    if (std::any_of(queued_.jobs.begin(), queued_.jobs.end(), [&](const auto& job) { return !job.belongs_to(hash_); }))
      note_("jobs of an earlier version of this sweep are still queued; those that have not started will do nothing");
  }

  /// The merge job would make the copy too, but its message would be only in a log.
  void keep_earlier_runs() const {
    if (std::error_code failed; fs::file_size(options_.database, failed) == 0 || failed) return;
    const Store store(options_.database, Store::Access::read);
    if (const auto kept = keep_runs_of_other_release(store, campaign_.plan.provenance.version))
      note_(kept->text_before_running());
  }

  void supersede_everything() const {
    Store store(options_.database, Store::Access::write);
    store.plan(campaign_.plan);
    std::vector<std::size_t> all(campaign_.sweep.points.size());
    std::iota(all.begin(), all.end(), std::size_t{0});
    supersede_journals(next_.journals, campaign_.sweep.name);
    store.supersede_points(all);
  }

  void update_database(const KnownRuns& known) {
    Store store(options_.database, Store::Access::write);
    store.plan(campaign_.plan);
    RunInputs(campaign_.plan).supersede_stale_runs(store);

    store.add(known.unmerged_runs());
    store.hide_surplus();
    result_.merged_now = true;
  }

  /// Continues the record from the queued jobs, and creates the folders. New jobs go to the cluster of the queued ones,
  /// because dependencies do not cross clusters.
  void resume_record() {
    next_.jobs = queued_.jobs;
    if (!next_.jobs.empty()) cluster_ = next_.jobs.back().cluster;
    if (options_.dry_run) {
      result_.script = fmt::format("mkdir -p {}\n", shell_word(next_.journals));
      return;
    }

    for (const fs::path& folder : {fs::path(next_.journals), options_.database.parent_path()}) {
      std::error_code failed;
      if (!folder.empty()) fs::create_directories(folder, failed);
      if (failed) throw UserError(fmt::format("{}: cannot create the folder: {}", folder.string(), failed.message()));
    }
  }

  /// Submits the arrays and the merge job. Most sweeps fit any cluster, so it asks for the limit of an array only if
  /// that may matter.
  void submit_parts(const std::set<std::uint32_t>& parts) {
    resume_record();
    const std::string cluster = cluster_.empty() ? sbatch_.find("clusters").value_or("") : cluster_;
    const std::uint32_t limit =
        *parts.rbegin() > kDefaultArrayTasksMax ? array_tasks_max(cluster) : kDefaultArrayTasksMax;

    try {
      submit_arrays(parts, limit);
    } catch (const SlurmError& error) {
      const bool about_array = std::string_view(error.what()).find("job array") != std::string_view::npos;
      const std::uint32_t actual = about_array && result_.arrays.empty() ? array_tasks_max(cluster) : limit;
      if (actual >= limit) throw;
      submit_arrays(parts, actual);
    }
    submit_merge();
  }

  void submit_arrays(const std::set<std::uint32_t>& parts, std::uint32_t tasks_max) {
    if (tasks_max == 0) throw UserError("this cluster does not allow job arrays (MaxArraySize)");
    std::map<std::uint32_t, std::set<std::uint32_t>> indices;  // by offset
    for (const std::uint32_t part : parts)
      indices[(part - 1) / tasks_max * tasks_max].insert((part - 1) % tasks_max + 1);

    for (const auto& [offset, tasks] : indices) {
      std::vector<std::string> words = job_options(campaign_.sweep.name, kTaskLogName);
      words.push_back("--array=" + ranges_of(tasks) + (next_.max_running ? fmt::format("%{}", next_.max_running) : ""));
      words.push_back("--wrap=" + shard_command(offset));
      // Slurm throttles each array by itself, so a limit holds only if arrays run one after the other.
      const std::string earlier = next_.max_running ? after_queued_jobs(false) : std::string();
      const char* comma = user_dependency_.empty() || earlier.empty() ? "" : ",";
      result_.arrays.push_back(submit(std::move(words), user_dependency_ + comma + earlier, {.offset = offset}));
    }
  }

  /// The merge job also waits for earlier merges, because only one process at a time can write to a database.
  void submit_merge() {
    std::vector<std::string> words = job_options(campaign_.sweep.name + "-merge", "slurm-%j.log");
    words.push_back(fmt::format("--wrap=exec {} sweep merge {} {} --campaign {}", program_for_jobs(),
                                shell_word(options_.database.string()), shell_word(next_.journals), hash_));
    result_.merge = submit(std::move(words), after_queued_jobs(true), {.merge = true});
  }

  std::string after_queued_jobs(bool merges_too) const {
    std::string ids;
    for (const SubmittedJob& job : next_.jobs)
      if (merges_too || !job.merge) ids += ":" + job.id;
    return ids.empty() ? ids : "afterany" + ids;
  }

  /// The user's options come last, so that they override the defaults.
  std::vector<std::string> job_options(const std::string& name, const std::string& log) const {
    // Slurm would put the working folder before a relative path, and replace patterns such as `%j` in it too.
    std::vector<std::string> all{"--job-name=" + name,
                                 "--output=" + log_pattern(fs::absolute(next_.journals).string(), log),
                                 "--open-mode=append", "--requeue"};
    for (std::string& word : sbatch_.words()) all.push_back(std::move(word));
    return all;
  }

  std::string shard_command(std::uint32_t offset) const {
    const std::string part = offset ? fmt::format("$((SLURM_ARRAY_TASK_ID + {}))", offset) : "$SLURM_ARRAY_TASK_ID";
    // Slurm sets the first variable only for `--cpus-per-task`, but a task can also get a whole node.
    const char* cpus = "${SLURM_CPUS_PER_TASK:-${SLURM_CPUS_ON_NODE:-1}}";
    std::string job = fmt::format(R"(exec {} sweep run {} --shard "{}/{}" --journals {} --jobs "{}" --campaign {})",
                                  program_for_jobs(), shell_word(campaign_.sweep.file.string()), part, next_.parts,
                                  shell_word(next_.journals), cpus, hash_);
    if (fs::exists(options_.database)) job += " --db " + shell_word(options_.database.string());
    if (options_.confirm > 0) job += fmt::format(" --confirm {}", options_.confirm);
    if (options_.retry) job += " --retry";
    return job;
  }

  /// Returns the job's ID; in a dry run, a shell expression for it.
  std::string submit(std::vector<std::string> words, const std::string& dependency, SubmittedJob job) {
    std::vector<std::string> placement;
    if (!dependency.empty()) placement.push_back("--dependency=" + dependency);
    if (!cluster_.empty()) placement.push_back("--clusters=" + cluster_);

    const SlurmJob submitted = options_.dry_run ? add_to_script(words, placement, job.merge) : [&] {
      words.insert(words.end() - 1, placement.begin(), placement.end());
      return submit_or_explain(words, job.merge);
    }();

    job.id = submitted.id;
    job.cluster = cluster_ = submitted.cluster;
    job.campaign = hash_;
    next_.jobs.push_back(job);
    if (!options_.dry_run) write_submission(options_.database, next_);  // after each job, because the next may fail
    return job.id;
  }

  /// A failure must not hide that earlier jobs were accepted.
  SlurmJob submit_or_explain(const std::vector<std::string>& words, bool merge) const {
    try {
      return submit_job(words);
    } catch (const SlurmError& error) {
      if (result_.arrays.empty()) throw;
      throw SlurmError(fmt::format(
          "{}\n      = {} {} queued and will run, but {} not submitted\n"
          "      = repeat `sweep submit` to add only what is missing, or run `{} sweep cancel {}`",
          error.what(),
          fmt::format("the array{} {}", result_.arrays.size() > 1 ? "s" : "", join_text(result_.arrays, ", ")),
          result_.arrays.size() > 1 ? "are" : "is",
          merge ? "the merge job was" : "the other parts and the merge job were", program_name(),
          shell_word(options_.database.string())));
    }
  }

  SlurmJob add_to_script(const std::vector<std::string>& words, const std::vector<std::string>& placement, bool merge) {
    std::string line = "sbatch --parsable";
    for (const std::string& word : words) line += " " + shell_word(word);
    for (const std::string& word : placement) line += " \"" + word + "\"";  // the shell expands its variables
    const std::string variable = result_.arrays.empty() ? "array" : fmt::format("array{}", result_.arrays.size() + 1);
    result_.script += merge ? line + "\n" : fmt::format("{}=$({})\n", variable, line);
    const bool chosen_by_slurm = cluster_.empty() && sbatch_.find("clusters");
    return {fmt::format("${{{}%%;*}}", variable), chosen_by_slurm ? fmt::format("${{{}#*;}}", variable) : cluster_};
  }

  const Campaign& campaign_;
  const std::string hash_;
  const SubmitOptions& options_;
  const std::function<void(const std::string&)>& note_;
  const Submission former_;
  Submission next_;
  SbatchOptions sbatch_{std::vector<std::string>()};
  std::string user_dependency_;
  std::string inherited_note_;  ///< It lists the options if some come from the previous submission.
  std::string cluster_;         ///< the cluster of the jobs so far
  QueuedParts queued_;
  SubmitResult result_;
};

}  // namespace

SubmitResult submit_sweep(const Campaign& campaign, const SubmitOptions& options,
                          const std::function<void(const std::string&)>& note) {
  return SweepSubmitter(campaign, options, note).run();
}

}  // namespace conclave
