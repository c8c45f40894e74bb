#include "simulator/scenario/workload/section.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "core/groups/group_stack.hpp"
#include "core/options/quantity.hpp"
#include "core/text/decimal.hpp"
#include "simulator/import/parse_cache.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/workload/rate_profile.hpp"
#include "simulator/scenario/workload/replayed_requests.hpp"

namespace conclave {

namespace {

/// The most requests of one agent.
constexpr std::uint64_t kRequestsMax = 1'000'000'000;
constexpr std::uint32_t kBurstMax = 1'000'000;
constexpr std::size_t kRateStepsMax = 10'000;

/// Reads a section whose short form is the value of its key `main_key`.
template <class Keys>
std::optional<Keys> read_short_or_long(const Value& value, const std::string& main_key, Diagnostics& diagnostics) {
  Value written = value.is_scalar() ? Value::map(value.at) : value;
  if (value.is_scalar()) written.set(main_key, value);
  const std::size_t errors = diagnostics.count();
  std::optional<Keys> keys = ParamType<Keys>::read(written, diagnostics);
  return diagnostics.count() == errors ? keys : std::nullopt;
}

/// The requests of one agent in this much time, on average; with `phase: zero` exactly.
double requests_within(const WorkloadSection& workload, Duration time) {
  const double burst = workload.burst.value_or(1);
  if (!has_listed_times(workload)) return static_cast<double>((time + workload.every - Duration(1)) / workload.every);
  const double nominal = RateProfile(workload.profile).nominal_at(static_cast<double>(time.count()));
  return std::ceil(nominal / (static_cast<double>(workload.every.count()) * burst)) * burst;
}

void check_profile(const std::vector<RateStep>& steps, Location at, Diagnostics& diagnostics) {
  const auto offers = [](const RateStep& step) {
    return std::max(step.factor, step.ramp_to.value_or(Factor{})) > Factor{};
  };
  if (std::ranges::none_of(steps, offers))
    diagnostics.error(at, "the profile offers no requests", "expected a step whose `factor` or `ramp_to` is above 0");
  if (steps.size() > kRateStepsMax)
    diagnostics.error(at, fmt::format("the profile has more than {} steps", kRateStepsMax),
                      "use `replay` for a recording");
}

/// Moves the titles of `columns` to the replay's own keys. A column of a job implies `jobs`.
void take_replay_columns(ReplaySection& replay, Location at, Diagnostics& diagnostics) {
  if (!replay.columns) return;
  const ReplayColumnsSection columns = *std::exchange(replay.columns, std::nullopt);
  take_column(replay.time, columns.time, "time", at, diagnostics);
  take_column(replay.payload, columns.payload, "payload", at, diagnostics);
  take_column(replay.count, columns.count, "count", at, diagnostics);
  take_column(replay.input_tokens, columns.input_tokens, "input_tokens", at, diagnostics);
  take_column(replay.cached_tokens, columns.cached_tokens, "cached_tokens", at, diagnostics);
  take_column(replay.output_tokens, columns.output_tokens, "output_tokens", at, diagnostics);

  JobLogSection jobs = replay.jobs ? *replay.jobs : JobLogSection();
  bool named = false;
  for (const auto& [column, name] :
       {std::pair(&JobColumns::run_time, "run_time"), std::pair(&JobColumns::estimate, "estimate"),
        std::pair(&JobColumns::cores, "cores"), std::pair(&JobColumns::tasks, "tasks"),
        std::pair(&JobColumns::start, "start"), std::pair(&JobColumns::end, "end"),
        std::pair(&JobColumns::job, "job")}) {
    take_column(jobs.*column, columns.*column, name, at, diagnostics);
    named = named || columns.*column;
  }

  if (named && !jobs.enabled)
    diagnostics.error(at, "`columns` describes jobs, but `jobs` is false", "remove one of them");
  if (named) replay.jobs = std::make_shared<const JobLogSection>(std::move(jobs));
}

template <class Section>
Params<Section>& add_job_columns(Params<Section>& table) {
  return table
      .add("run_time", &JobColumns::run_time,
           "title of the column of actual times; by default one such as `run_time`, `elapsed` or `duration`")
      .add("estimate", &JobColumns::estimate,
           "title of the times that schedulers expect, such as `estimate`, `requested_time` or `time_limit`; with "
           "`none` they know the actual times")
      .add("cores", &JobColumns::cores,
           "title of the cores of each task, such as `cores`, `processors` or `ncpus`; 1 with `none`")
      .add("tasks", &JobColumns::tasks,
           "title of the number of equal, independent tasks, such as `tasks`; 1 with `none`")
      .add("start", &JobColumns::start, "title of the starts, which give the run times if no column has them")
      .add("end", &JobColumns::end, "title of the ends, likewise")
      .add("job", &JobColumns::job, "title of the identifiers, such as `JobID`, by which steps are recognised");
}

/// A stated load without an end lasts as long as the run.
void end_with_run(WorkloadSection& workload, const Value& written, const std::string& group, Draft& draft) {
  if (written.find("requests") || written.find("duration")) return;
  const bool has_load = written.find("rate") || written.find("every") || is_unpaced(workload);
  if (!has_load || !draft.document.find("stop_at"))
    return draft.diagnostics.error(written.at, "the workload has no end",
                                   has_load ? "expected `requests` or `duration`, or a `stop_at` for the scenario"
                                            : "expected `requests`, `duration` or `replay`");

  workload.duration = std::max(draft.section.stop_at - workload.start, Duration(1));
  draft.assumed.add(fmt::format("agents.{}.workload.duration", group), "a workload until `stop_at`");
}

void check_generated(const WorkloadSection& workload, const Value& written, Diagnostics& diagnostics) {
  if (workload.phase && workload.arrivals == ArrivalPattern::poisson)
    diagnostics.error(place_of(written, "phase"), "Poisson arrivals have no phase",
                      "remove `phase`, or set `arrivals: periodic`");
  if (workload.profile) check_profile(*workload.profile, place_of(written, "profile"), diagnostics);
}

/// Returns the value as a rate, or nothing unless it is a positive one.
std::optional<double> requests_per_second(const Value& written) {
  auto rate = parse_quantity(written.text + "/s");
  if (!rate) rate = parse_quantity(written.text);
  if (!rate || rate->kind != Quantity::Kind::rate || rate->steps == 0) return std::nullopt;

  // Further decimals count, because 66.666667/s offers one request more in 30 s than 66.66666666666667/s.
  constexpr std::int64_t kQuantityPlaces = 6;
  std::string_view unit = written.text;
  const Decimal number = Decimal::take(unit).value_or(Decimal());
  if (number.places <= kQuantityPlaces) return rate->number();
  return number.divided_by(unit == "/h" ? 3600 : unit == "/min" ? 60 : 1);
}

/// Whether the group's protocol limits its open requests by an option `outstanding` that the user has not set.
bool has_default_sessions(const Value& entry, const GroupSection& group) {
  const ComponentInfo* protocol =
      group.stack.empty() ? nullptr : find_component(ProtocolKind::kName, group.stack.back());
  if (!protocol || !contains(protocol->params->names(), "outstanding")) return false;
  const Value* options = entry.find(group.stack.back());
  const Value* sessions = options && options->is_map() ? options->find("outstanding") : nullptr;
  return !sessions || !sessions->is_scalar();
}

/// True if a built-in protocol has `closed_loop: true`. A user's protocol may have an option of this name, but cannot
/// ask for requests.
bool states_closed_loop(const Value& entry, const GroupSection& group) {
  const ComponentInfo* protocol =
      group.stack.empty() ? nullptr : find_component(ProtocolKind::kName, group.stack.back());
  const Value* options = protocol && protocol->built_in ? entry.find(group.stack.back()) : nullptr;
  return options && options->is_map() && option_in<bool>(options, "closed_loop") == true;
}

/// The gap of a periodic stream in whole nanoseconds. Its rounding must not change the number of requests, so
/// `duration` moves by the accumulated error if it would. A profile's steps cannot move, so its gap is rounded up.
double fit_gap_and_duration(WorkloadSection& workload, double per_second) {
  constexpr double kCountTolerance = 1e-6;
  const double exact = 1e9 / per_second, gap = std::round(exact);
  if (!workload.duration || gap < 1) return gap;

  const double nominal = RateProfile(workload.profile).nominal_at(static_cast<double>(workload.duration->count()));
  const double requests = std::max(std::ceil(nominal / exact - kCountTolerance), 1.0);
  if (gap == exact || std::ceil(nominal / gap) == requests) return gap;
  if (workload.profile) return std::ceil(exact);
  workload.duration = Duration(std::llround(std::min(requests * gap, static_cast<double>(kLongestDuration.count()))));
  return gap;
}

/// Sets `every` from `rate`. An override or an including file may replace one of the two keys by the other.
/// A rate is an offered load, so for a client with `default_sessions` it is an open loop, as if `arrivals` were given.
/// A periodic rate is one stream, whose interval is rounded first so that its times do not depend on `agents`.
void convert_rate(WorkloadSection& workload, const Value& written, std::uint32_t agents, bool default_sessions,
                  Diagnostics& diagnostics) {
  const Value *rate = written.find("rate"), *every = written.find("every");
  const std::optional<double> per_second = rate ? requests_per_second(*rate) : std::nullopt;
  if (!per_second) return;

  const auto source = [](Location at) { return std::pair(at.line / OtherFiles::kLinesMax, at.line ? 0 : at.column); };
  if (every && source(every->at) == source(rate->at))
    return diagnostics.error(rate->at, "`rate` and `every` both give the load", "remove one of them");
  const auto precedence = [&](const Value* key) { return std::pair(source(key->at).second, key); };
  if (every && precedence(every) > precedence(rate)) return;

  const bool one_stream = workload.arrivals != ArrivalPattern::poisson &&
                          workload.phase.value_or(ArrivalPhase::staggered) == ArrivalPhase::staggered;
  const double gap_ns = one_stream && diagnostics.empty() ? fit_gap_and_duration(workload, *per_second) : 0;
  const double interval_ns = gap_ns >= 1 ? agents * gap_ns : std::round(agents * 1e9 / *per_second);
  if (interval_ns < 1 || interval_ns > static_cast<double>(kLongestDuration.count()))
    return diagnostics.error(rate->at, fmt::format("the rate `{}` is out of range", rate->text),
                             fmt::format("expected intervals from 1ns to {} for each agent", text(kLongestDuration)));

  workload.every = Duration(static_cast<std::int64_t>(interval_ns));
  if (default_sessions && !has_listed_times(workload)) workload.arrivals = ArrivalPattern::periodic;
  if (one_stream && agents > 1) workload.phase = ArrivalPhase::staggered;
}

/// Sets `requests` for a workload without a table.
void count_generated(WorkloadSection& workload, const Value& written, std::uint32_t agents, Draft& draft) {
  auto requests = static_cast<double>(workload.requests_max.value_or(kRequestsMax + 1));
  if (workload.duration) requests = std::min(requests, requests_within(workload, *workload.duration));
  if (requests > kRequestsMax)
    return draft.diagnostics.error(place_of(written, "duration"),
                                   fmt::format("each agent would get more than {} requests", kRequestsMax),
                                   "shorten `duration`, or raise `every`");
  workload.requests = static_cast<std::uint64_t>(requests);

  if (!has_listed_times(workload) && !workload.sizes) return;
  const Duration run = std::max(draft.section.stop_at - workload.start, Duration::zero());
  if (std::min(requests, requests_within(workload, run)) * agents > kListedRequestsMax)
    draft.diagnostics.error(written.at,
                            fmt::format("the group would get more than {} generated requests", kListedRequestsMax),
                            "lower `requests`, `duration` or `stop_at`, or raise `every`");
}

/// True if the group's protocol declares that it reads this setting. For all other protocols, such columns have no
/// meaning.
bool reads_of_workload(const GroupSection& group, std::string_view setting) {
  return !group.stack.empty() &&
         traits_of(ProtocolKind::kName, group.stack.back()).reads.find(setting) != std::string_view::npos;
}

bool takes_jobs(const GroupSection& group) {
  return !group.stack.empty() && traits_of(ProtocolKind::kName, group.stack.back()).submits_jobs;
}

/// Returns the columns of the jobs, or null if the rows are not jobs. Those of the Standard Workload Format are jobs by
/// default.
const JobColumns* job_columns_of(ReplaySection& replay, std::string_view text, const GroupSection& group,
                                 FileReport& report) {
  if (!takes_jobs(group)) {
    if (replay.jobs) report.notes.emplace_back("`jobs` has no effect, because the group submits no jobs");
    return nullptr;
  }
  if (!replay.jobs && !replay.time && parse_once(ParseKey("is SWF", text), [&] { return is_swf(decoded_text(text)); }))
    replay.jobs = std::make_shared<JobLogSection>();
  return replay.jobs && replay.jobs->enabled ? replay.jobs.get() : nullptr;
}

/// Returns false after an error.
bool read_replay_file(ReplaySection& replay, Location at, const GroupSection& group, bool sizes, Draft& draft) {
  ArrivalContent content{.sizes = sizes, .tokens = reads_of_workload(group, "workload.tokens")};
  content.beginning = group.workload->duration || group.workload->requests_max;

  bool has_rows = false;
  const auto read = [&](std::string_view text, const TableMessages& messages) {
    content.jobs = job_columns_of(replay, text, group, messages.report);
    // No run reaches the later rows of a job log, unless `speed` brings them forward.
    if (content.jobs && replay.speed.millionths <= Factor::kOne) content.beginning = true;
    replay.table = read_arrivals(text, replay, content, messages);
    const auto name = std::make_shared<const std::string>(replay.file);
    for (RecordedJob& job : replay.table.jobs) job.file = name;
    if (replay.table.times.empty()) return;

    if (!replay.table.models.empty() && !reads_of_workload(group, "workload.models"))
      messages.report.notes.push_back(
          fmt::format("`{}` does not use the models of the rows ({}); `model` in `replay` selects the rows of one",
                      group.stack.back(), listed_names(replay.table.models)));
    if (takes_jobs(group) && !replay.jobs && replay.table.tokens.empty() && !messages.report.unused.empty())
      messages.report.notes.emplace_back(
          "all rows submit the same `job`; `jobs: true` in `replay` reads their run times and cores");

    select_requests(replay, *group.workload, group.count, messages.report);
    has_rows = true;
  };
  replay.file = draft.data.read(replay.file, at, read).string();
  return has_rows;
}

void complete_replay(GroupSection& group, const Value& written, Draft& draft) {
  WorkloadSection& workload = *group.workload;
  const std::uint32_t agents = group.count;
  for (const std::string_view key : {"every", "rate", "arrivals", "phase", "burst", "profile"})
    if (written.find(key))
      draft.diagnostics.error(place_of(written, key), fmt::format("`{}` has no effect with `replay`", key),
                              "remove it; `replay.speed` changes the rate");

  ReplaySection replay = *workload.replay;
  const bool own_sizes = written.find("payload") != nullptr;
  if (own_sizes && (replay.payload || replay.payload_unit))
    draft.diagnostics.error(place_of(written, "payload"), "the sizes are given both here and by the table",
                            "remove `payload` here, or the options for it in `replay`");

  const Value& section = *written.find("replay");
  if (!read_replay_file(replay, section.is_map() ? place_of(section, "file") : section.at, group, !own_sizes, draft))
    return;

  const ArrivalTable& table = replay.table;
  workload.requests = (table.times.size() + agents - 1) / agents;
  if (workload.requests > 1)
    workload.every = std::max(
        (table.times.back() - table.times.front()) / static_cast<std::int64_t>(workload.requests - 1), Duration(1));
  if (!table.sizes.empty())
    workload.payload.bytes =
        std::accumulate(table.sizes.begin(), table.sizes.end(), std::uint64_t{0}) / table.sizes.size();
  workload.replay = std::make_shared<const ReplaySection>(std::move(replay));
}

}  // namespace

template <>
struct ParamType<WorkloadSection::RateKey> {
  static std::string name() { return "rate"; }
  static std::string schema() {
    return R"({"anyOf":[{"type":"number"},{"type":"string","pattern":"^[0-9]+(\\.[0-9]+)?(/s|/min|/h)?$"}]})";
  }
  static std::optional<WorkloadSection::RateKey> read(const Value& value, Diagnostics& diagnostics) {
    if (!requests_per_second(value))
      params_detail::wrong_type(value, "a rate above 0 whose number is at most 1e6, such as `200/s`, `30/min` or `5/h`",
                                diagnostics);
    return std::nullopt;
  }
  static Value write(WorkloadSection::RateKey) { return {}; }
};

template <>
struct Choices<ArrivalPattern> {
  static constexpr std::pair<ArrivalPattern, std::string_view> kNames[] = {{ArrivalPattern::periodic, "periodic"},
                                                                           {ArrivalPattern::poisson, "poisson"}};
};

template <>
struct Choices<ArrivalPhase> {
  static constexpr std::pair<ArrivalPhase, std::string_view> kNames[] = {
      {ArrivalPhase::zero, "zero"}, {ArrivalPhase::random, "random"}, {ArrivalPhase::staggered, "staggered"}};
};

template <>
struct ParamType<std::shared_ptr<const SizeSection>> {
  static std::string name() { return "distribution, or section"; }
  static std::string schema() {
    return fmt::format(R"({{"anyOf":[{},{}]}})", ParamType<DurationLaw>::schema(), SizeSection::params().schema());
  }
  static std::optional<std::shared_ptr<const SizeSection>> read(const Value& value, Diagnostics& diagnostics) {
    const auto sizes = read_short_or_long<SizeSection>(value, "distribution", diagnostics);
    if (!sizes) return std::nullopt;
    if (sizes->distribution != DurationLaw::normal)  // the `shape` of a normal distribution is its deviation here
      DurationOptions{.distribution = sizes->distribution, .shape = sizes->shape}.check(value, diagnostics);
    return std::make_shared<const SizeSection>(*sizes);
  }
  static Value write(const std::shared_ptr<const SizeSection>& sizes) {
    return sizes ? SizeSection::params().write(sizes.get()) : Value();
  }
};
template <>
struct SectionOf<std::shared_ptr<const SizeSection>> : SectionOf<SizeSection> {};

template <>
struct ParamType<std::shared_ptr<const ReplaySection>> {
  static std::string name() { return "file, or section"; }
  static std::string schema() {
    return fmt::format(R"({{"anyOf":[{{"type":"string"}},{}]}})", ReplaySection::params().schema());
  }
  static std::optional<std::shared_ptr<const ReplaySection>> read(const Value& value, Diagnostics& diagnostics) {
    auto replay = read_short_or_long<ReplaySection>(value, "file", diagnostics);
    if (replay && value.is_map()) take_replay_columns(*replay, place_of(value, "columns"), diagnostics);
    return replay ? std::optional(std::make_shared<const ReplaySection>(*replay)) : std::nullopt;
  }
  static Value write(const std::shared_ptr<const ReplaySection>& replay) {
    return replay ? ReplaySection::params().write(replay.get()) : Value();
  }
};
template <>
struct SectionOf<std::shared_ptr<const ReplaySection>> : SectionOf<ReplaySection> {};

template <>
struct ParamType<std::shared_ptr<const JobLogSection>> {
  static std::string name() { return "true, false, or section"; }
  static std::string schema() {
    return fmt::format(R"({{"anyOf":[{{"type":"boolean"}},{}]}})", JobLogSection::params().schema());
  }
  static std::optional<std::shared_ptr<const JobLogSection>> read(const Value& value, Diagnostics& diagnostics) {
    JobLogSection jobs;
    if (value.is_scalar()) {
      jobs.enabled = ParamType<bool>::read(value, diagnostics).value_or(false);
    } else {
      JobLogSection::params().read(value, &jobs, diagnostics);
    }
    return std::make_shared<const JobLogSection>(std::move(jobs));
  }
  static Value write(const std::shared_ptr<const JobLogSection>& jobs) {
    return !jobs ? Value() : jobs->enabled ? JobLogSection::params().write(jobs.get()) : ParamType<bool>::write(false);
  }
};
template <>
struct SectionOf<std::shared_ptr<const JobLogSection>> : SectionOf<JobLogSection> {};

const ParamTable& JobLogSection::params() {
  static const auto table = [] {
    Params<JobLogSection> keys;
    return add_job_columns(keys).add("core_speed", &JobLogSection::core_speed,
                                     "speed of the cores on which the times were measured", {.least = ComputeSpeed{1}});
  }();
  return table;
}

const ParamTable& ReplayColumnsSection::params() {
  using Columns = ReplayColumnsSection;
  static const auto table = add_job_columns(
      Params<Columns>()
          .add("time", &Columns::time, "title of the arrival times; a unit may follow in brackets, as in `when (ms)`")
          .add("payload", &Columns::payload, "title of the sizes")
          .add("count", &Columns::count, "title of the number of requests in each row")
          .add("input_tokens", &Columns::input_tokens, "title of the input tokens")
          .add("cached_tokens", &Columns::cached_tokens, "title of the cached input tokens")
          .add("output_tokens", &Columns::output_tokens, "title of the output tokens"));
  return table;
}

const ParamTable& RateStep::params() {
  constexpr Limits<Factor> kFactors{.most = Factor::of(10'000)};
  static const auto table =
      Params<RateStep>()
          .require("for", &RateStep::length, "length of the step", {.least = Duration(1)})
          .add("factor", &RateStep::factor, "multiple of the rate that `every` gives; 0 is a pause", kFactors)
          .add("ramp_to", &RateStep::ramp_to, "factor at the end of the step, which is approached linearly",
               {.most = kFactors.most});
  return table;
}

const ParamTable& SizeSection::params() {
  static const auto table =
      Params<SizeSection>()
          .require("distribution", &SizeSection::distribution, "distribution; uniform is from 0 to 2 × `payload`")
          .add("shape", &SizeSection::shape,
               "tail index for `pareto` (2.5 if not given), k for `weibull`, deviation of the logarithm for "
               "`lognormal`, or deviation divided by the mean for `normal` (0.25 if not given)",
               {.least = Factor::of(0.1), .most = Factor::of(100)})
          .add("cap", &SizeSection::cap, "maximum size; larger samples are reduced to it, which lowers the mean",
               {.most = kPayloadMax});
  return table;
}

const ParamTable& ReplaySection::params() {
  static const auto table =
      Params<ReplaySection>()
          .require("file", &ReplaySection::file,
                   "table, JSON records, spans or an access log with one entry per request; the agents take the rows "
                   "in turn")
          .add("columns", &ReplaySection::columns,
               "titles or numbers of the columns, if they are not the usual ones; a column of jobs implies `jobs`")
          .add("time", &ReplaySection::time,
               "title of the column of arrival times; by default one such as `time`, `timestamp` or `arrival`")
          .add("time_unit", &ReplaySection::time_unit,
               "duration of the number 1 in that column; replaces the title's unit", {.least = Duration(1)})
          .add("payload", &ReplaySection::payload,
               "title of the column of sizes; by default `payload`, `size` or `bytes`, unless the workload sets "
               "`payload`")
          .only_if("stack reads workload.payload")
          .add("payload_unit", &ReplaySection::payload_unit,
               "size of the number 1 in that column, such as 4B for a token; replaces the title's unit",
               {.least = ByteCount{1}, .most = kPayloadMax})
          .add("input_tokens", &ReplaySection::input_tokens,
               "title of the column of input tokens; by default one such as `input_tokens` or `ContextTokens`")
          .only_if("stack reads workload.tokens")
          .add("cached_tokens", &ReplaySection::cached_tokens, "title of the column of cached input tokens")
          .only_if("stack reads workload.tokens")
          .add("output_tokens", &ReplaySection::output_tokens,
               "title of the column of output tokens; by default one such as `output_tokens` or `GeneratedTokens`")
          .only_if("stack reads workload.tokens")
          .add("model", &ReplaySection::model, "only the calls of this model are replayed; by default all")
          .only_if("stack reads workload.tokens")
          .add("count", &ReplaySection::count,
               "title of the column with the number of requests in each row; by default one such as `requests`; with "
               "`none`, each row is one request")
          .add("interval", &ReplaySection::interval,
               "recorded time over which the requests of a row are spread; by default the smallest gap between rows")
          .add("where", &ReplaySection::where,
               "only the rows with these values are replayed, as in `{ method: [PUT, POST] }`")
          .add("jobs", &ReplaySection::jobs,
               "each row defines the tasks of its job; the default for the Standard Workload Format")
          .add("speed", &ReplaySection::speed, "how many times faster than recorded the requests arrive",
               {.least = Factor{1}});
  return table;
}

const ParamTable& WorkloadSection::params() {
  static const auto table =
      Params<WorkloadSection>()
          .add("requests", &WorkloadSection::requests_max,
               "requests per agent; the first of this, `duration`, `replay` and the scenario's `stop_at` to run out "
               "ends the workload",
               {.most = kRequestsMax})
          .add("duration", &WorkloadSection::duration, "time from `start` during which requests are offered",
               {.least = Duration(1)})
          .add("every", &WorkloadSection::every,
               "mean interval between the requests of one agent; an open loop, like `rate`. "
               "A client with `closed_loop: true` has no default interval",
               {.least = Duration(1)})
          .add("rate", &WorkloadSection::rate,
               "offered load of the whole group instead of `every`, such as `200/s` or `30/min`; a plain number is per "
               "second. It is an open loop, unless the client's `outstanding` is set")
          .add("start", &WorkloadSection::start, "time at which the workload begins")
          .add("payload", &WorkloadSection::payload, "payload size of each request; the mean if `sizes` is given",
               {.most = kPayloadMax})
          .only_if("stack reads workload.payload")
          .add("arrivals", &WorkloadSection::arrivals,
               "`periodic`, the default: equal intervals. `poisson`: independent exponential intervals")
          .add("phase", &WorkloadSection::phase,
               "of periodic arrivals. `zero`, the default with `every`: all agents begin at `start`. `staggered`, the "
               "default with `rate`: they take the arrivals of one periodic stream in turn. `random`: each begins at a "
               "uniform time within its first interval")
          .add("burst", &WorkloadSection::burst,
               "requests that arrive at the same instant; the mean rate stays that of `every`",
               {.least = 1, .most = kBurstMax})
          .add("profile", &WorkloadSection::profile, "steps in which the rate changes over time; they repeat")
          .add("sizes", &WorkloadSection::sizes, "distribution of the payload size")
          .only_if("stack reads workload.payload")
          .add("replay", &WorkloadSection::replay,
               "recorded arrival times, sizes and token counts for the whole group");
  return table;
}

bool has_listed_times(const WorkloadSection& workload) {
  return workload.arrivals || workload.phase || workload.burst || workload.profile || workload.replay;
}

void complete_workload(const Value& entry, GroupSection& group, Draft& draft) {
  const Value* written = entry.find("workload");
  if (!group.workload || !written->is_map() || group.count == 0) return;

  WorkloadSection& workload = *group.workload;
  workload.requests = workload.requests_max.value_or(0);
  if (workload.sizes && workload.payload.bytes == 0)
    draft.diagnostics.error(place_of(*written, "sizes"), "the distribution of sizes has no mean",
                            "expected a `payload` above 0B");

  if (written->find("replay")) {
    if (workload.replay) complete_replay(group, *written, draft);
    return;
  }

  const bool states_pace = written->find("every") || written->find("rate") || has_listed_times(workload);
  if (!states_pace && states_closed_loop(entry, group)) {
    workload.every = Duration::zero();
    workload.requests = workload.requests_max.value_or(kRequestsMax);
  }
  end_with_run(workload, *written, group.name, draft);
  if (is_unpaced(workload)) return;

  check_generated(workload, *written, draft.diagnostics);
  convert_rate(workload, *written, group.count, has_default_sessions(entry, group), draft.diagnostics);
  if (has_default_sessions(entry, group) && !has_listed_times(workload)) workload.arrivals = ArrivalPattern::periodic;
  if (draft.diagnostics.empty()) count_generated(workload, *written, group.count, draft);
}

Value resolved_workload(const WorkloadSection& workload) {
  Value map = WorkloadSection::params().write(&workload);
  std::erase_if(map.entries, [&](const Value::Entry& entry) {
    if (entry.key == "every") return workload.replay || is_unpaced(workload);
    return entry.key == "payload" && workload.replay && !workload.replay->table.sizes.empty();
  });
  return map;
}

}  // namespace conclave
