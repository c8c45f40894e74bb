// conclave sweep: many runs of one scenario over a design of its parameters.

#include "tools/cli/sweep/sweep.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <span>

#include "core/component.hpp"
#include "core/user_error.hpp"
#include "simulator/scenario/schema/component_hint.hpp"
#include "tools/cli/commands.hpp"
#include "tools/sweep/storage/status.hpp"

namespace conclave {

namespace {

/// A sweep of more runs must be confirmed.
constexpr std::uint64_t kRunsUnconfirmed = 10'000;
constexpr std::size_t kSweepWarningsShown = 5;
constexpr std::size_t kSweepNotesShown = 20;
constexpr std::size_t kPrecisionsShown = 10;

void print_first_run(const VerdictTally::Count& count, const SweepPlan& plan) {
  const std::string& release = plan.provenance.version;
  fmt::print("  {:>8}    reproduce{}: {}\n", "", release == CONCLAVE_VERSION ? "" : " with Conclave " + release,
             reproduce_command(plan, RunRecord{.point = count.first.point, .seed = count.first.seed}));
}

/// With a plan, each also gets the command that reproduces it.
void print_frequent_topics(std::string_view noun, std::uint64_t runs, const VerdictTally::Counts& topics,
                           std::size_t shown, const SweepPlan* plan) {
  if (runs > 0) fmt::print("  {:>8}  with {}\n", runs, noun);
  std::vector<const VerdictTally::Count*> texts;
  for (const auto& [key, topic] : topics) texts.push_back(&topic);
  std::stable_sort(texts.begin(), texts.end(), [](const auto* a, const auto* b) { return a->runs > b->runs; });
  for (std::size_t i = 0; i < std::min(texts.size(), shown); i++) {
    const VerdictTally::Count& count = *texts[i];
    fmt::print("  {:>8}    {}{}\n", count.runs, count.texts_differ ? count.name + ", for example: " : "", count.text);
    if (plan) print_first_run(count, *plan);
  }
  if (texts.size() > shown)
    fmt::print("  {:>8}    `sweep export` has {} other {}\n", "", texts.size() - shown,
               texts.size() == shown + 1 ? noun.substr(0, noun.size() - 1) : noun);
}

void require_checker(const std::string& name, const Store* store) {
  std::set<std::string> known;
  for (const ComponentInfo& component : all_components())
    if (component.kind == CheckerKind::kName) known.emplace(component.name);
  if (store && !known.contains(name))
    store->each_run([&](const RunRecord& run) {
      for (const CheckVerdict& check : run.failed_checks) known.insert(check.name);
    });
  if (known.contains(name)) return;
  throw UserError(fmt::format("--where: `{}` is not a checker; {}", name,
                              component_hint(CheckerKind::kName, name, {known.begin(), known.end()})));
}

}  // namespace

void add_sweep(const Command& app) {
  const Command sweep = app.add("sweep", "run a scenario at many parameter values and store the results");
  sweep.asks_for_command();
  sweep.examples(
      "conclave sweep plan loss.yaml                         list the points\n"
      "conclave sweep run loss.yaml                          do the missing runs\n"
      "conclave sweep export loss.yaml --wide -o loss.csv    write one row per run\n"
      "conclave explain sweep                                describe the keys of a sweep file");
  add_sweep_plan(sweep);
  add_sweep_run(sweep);
  add_sweep_sensitivity(sweep);
  add_sweep_status(sweep);
  add_sweep_export(sweep);
  add_sweep_merge(sweep);
  add_sweep_submit(sweep);
  add_sweep_cancel(sweep);
}

std::optional<Campaign> open_campaign(const std::string& file, SweepUse use) {
  LoadedCampaign loaded = load_campaign(file, use);
  fmt::print(stderr, "{}", loaded.messages);
  return std::move(loaded.campaign);
}

std::optional<Campaign> open_campaign(const std::string& file) {
  std::optional<Campaign> campaign = open_campaign(file, SweepUse::run);
  if (campaign && !has_valid_points(*campaign, {})) campaign.reset();
  return campaign;
}

bool has_valid_points(const Campaign& campaign, const Where& where) {
  const std::string errors = errors_of_points(campaign, where);
  fmt::print(stderr, "{}", errors);
  return errors.empty();
}

SweepPlan SweepSource::plan(const Store& store) const {
  if (!campaign) return store.plan();
  SweepPlan stored = matching_plan(*campaign, store, database);
  if (stored.revision == 1 && stored.provenance.content != campaign->plan.provenance.content)
    print_sweep_warning(fmt::format(
        "{} is from version 0.1, which did not record all input files of this sweep; they may have changed since",
        database.string()));
  return stored;
}

std::filesystem::path source_database(const std::string& given, const std::string& database) {
  if (database.empty()) return database_of(given);
  if (!is_sweep_file(given)) throw UserError(fmt::format("--db goes with a sweep file, and {} is not one", given));
  return database;
}

SweepSource open_source(const std::string& given, const std::string& database) {
  SweepSource source{.database = source_database(given, database)};
  if (!is_sweep_file(given)) return source;
  source.campaign = open_campaign(given, SweepUse::read);
  if (!source.campaign)
    throw UserError(
        fmt::format("{} is not a valid sweep; to see stored results, name {}", given, source.database.string()));
  return source;
}

Where chosen_by(const std::string& written, const SweepPlan& plan, const Store* store) {
  if (written.empty()) return {};
  std::string problem;
  std::optional<Where> where = Where::parse(written, plan.paths, problem);
  if (!where) throw UserError("--where: " + problem);
  for (const std::string& name : where->check_names()) require_checker(name, store);
  for (const std::string& warning : where->absent_values(plan.points)) print_sweep_warning("--where: " + warning);
  return *std::move(where);
}

Where points_chosen_by(const std::string& written, const SweepPlan& plan) {
  Where where = chosen_by(written, plan);
  for (const std::string& warning : where.apply_to_points(plan)) print_sweep_warning("--where: " + warning);
  return where;
}

bool is_confirmed(const Sweep& sweep, std::uint64_t confirmed) {
  const std::uint64_t runs = sweep.runs_max();
  if (runs <= kRunsUnconfirmed && confirmed != 0 && confirmed != runs)
    print_sweep_warning(
        fmt::format("--confirm {}: this sweep has {} runs, which need no confirmation", confirmed, runs));
  if (runs <= kRunsUnconfirmed || confirmed == runs) return true;
  fmt::print(stderr,
             "{}: error: this sweep has {} runs ({} points, {} {} repetitions each); more than {} must be confirmed\n"
             "      = add `--confirm {}` if that is intended\n",
             sweep.file.string(), runs, runs / sweep.repetitions_max(), sweep.until ? "at most" : "of",
             sweep.repetitions_max(), kRunsUnconfirmed, runs);
  return false;
}

void require_divisible(const Sweep& sweep) {
  if (sweep.limit)
    throw UserError(
        fmt::format("{} has a `limit`, whose search cannot be divided into shards\n      = use `sweep run --jobs N`, "
                    "or remove `limit` to run all values",
                    sweep.file.string()));
}

void print_sweep_warning(const std::string& text) {
  fmt::print(stderr, "conclave: warning: {}\n", text);
}

void print_sweep_note(const std::string& text) {
  fmt::print(stderr, "conclave: note: {}\n", text);
}

void print_failed_checks(const RunTally& tally, const SweepPlan& plan) {
  const auto print_each = [&plan](const VerdictTally::Counts& counts, std::string_view remark) {
    for (const auto& [name, count] : counts) {
      fmt::print("  {:>8}    {}{}, for example: {}\n", count.runs, name, remark, count.text);
      print_first_run(count, plan);
    }
  };
  if (tally.with_failed_checks() > 0)
    fmt::print(
        "  {:>8}  with failed checks{}\n", tally.with_failed_checks(),
        tally.violated.empty() && tally.vacuous.empty() ? " (an earlier version did not store their names)" : "");
  print_each(tally.violated, "");
  print_each(tally.vacuous, " was untested");
  if (tally.with_missed_expectations > 0)
    fmt::print("  {:>8}  missed an expectation\n", tally.with_missed_expectations);
  for (const auto& [name, count] : tally.missed_expectations) {
    fmt::print("  {:>8}    for example: {}\n", count.runs, count.text);
    print_first_run(count, plan);
  }
}

void print_checks_and_warnings(const RunTally& tally, const SweepPlan& plan) {
  print_failed_checks(tally, plan);
  print_frequent_topics("warnings", tally.with_warnings, tally.warnings, kSweepWarningsShown, &plan);
  print_frequent_topics("notes", tally.with_notes, tally.by_kind.notes, kSweepNotesShown, nullptr);
}

void print_precision(const PrecisionTally& tally, const SweepPlan& plan) {
  std::vector<PointPrecision> points = tally.points(plan);
  if (points.empty()) return;
  fmt::print("{}\n", precision_summary(plan, points));
  const auto rank = [](const PointPrecision& each) {
    return std::pair(!each.precision.reached, each.precision.relative().value_or(HUGE_VAL));
  };
  std::stable_sort(points.begin(), points.end(), [&](const auto& a, const auto& b) { return rank(a) > rank(b); });
  for (const PointPrecision& each : std::span(points).first(std::min(points.size(), kPrecisionsShown))) {
    const std::string point = plan.points[each.point].text();
    fmt::print("  {:>8}  runs, {}: {}{}{}\n", each.runs, each.precision.reached ? "reached" : "not reached",
               each.text(), point.empty() ? "" : " at ", point);
  }
  if (points.size() > kPrecisionsShown)
    fmt::print("  {:>8}  `sweep status --json` also has the other {} points\n", "", points.size() - kPrecisionsShown);
}

void print_plan_notes(const SweepPlan& plan) {
  for (const std::string& warning : plan.warnings) fmt::print("warning: {}\n", warning);
  for (const std::string& note : plan.notes) fmt::print("note: {}\n", note);
}

}  // namespace conclave
