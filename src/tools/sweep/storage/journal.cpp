#include "tools/sweep/storage/journal.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <nlohmann/json.hpp>

#include "core/hash.hpp"
#include "core/text/base64.hpp"
#include "core/text/json.hpp"
#include "simulator/scenario/files/file_kind.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/trace/output.hpp"
#include "tools/sweep/statistics/stop_rule.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

using Json = nlohmann::ordered_json;

/// Of the lines below.
constexpr int kJournalFormat = 1;

std::string line_of(const Json& content) {
  const std::string text = json_line(content);
  return fmt::format(R"({{"hash":"{}","line":{}}})"
                     "\n",
                     hash128(text).text(), text);
}

Json to_json(const SweepPlan& plan) {
  Json points = Json::array();
  for (const Point& point : plan.points) {
    Json parameters = Json::object();
    for (const Point::Parameter& parameter : point.parameters) parameters[parameter.path] = parameter.value;
    points.push_back(std::move(parameters));
  }
  const Provenance& from = plan.provenance;
  Json head{{"conclave_journal", kJournalFormat},
            {"sweep", plan.sweep},
            {"title", plan.title},
            {"version", from.version},
            {"program", from.program},
            {"scenario", from.scenario},
            {"content", from.content},
            {"metrics", from.metrics},
            {"first_seed", from.first_seed},
            {"repetitions", plan.repetitions},
            {"until", text_of(plan.until)},
            {"repetitions_least", plan.repetitions_least},
            {"set", plan.fixed},
            {"paths", plan.paths},
            {"points", std::move(points)}};
  if (plan.revision > 1) head["revision"] = plan.revision;
  if (!plan.folder.empty()) head["folder"] = plan.folder;
  if (!plan.notes.empty()) head["notes"] = plan.notes;
  if (!plan.variants.empty()) head["variants"] = variants_text(plan.variants);
  if (!plan.presentation.empty()) head["presentation"] = plan.presentation;
  if (!plan.held.empty()) head["held"] = plan.held;
  return head;
}

SweepPlan plan_of(const Json& line) {
  SweepPlan plan{.sweep = line.at("sweep"), .title = line.at("title"), .paths = line.at("paths")};
  plan.provenance = {.version = line.at("version"),
                     .program = line.at("program"),
                     .scenario = line.at("scenario"),
                     .content = line.at("content"),
                     .metrics = line.at("metrics"),
                     .first_seed = line.at("first_seed")};
  plan.repetitions = line.value("repetitions", std::uint64_t{0});
  plan.until = stop_rule_of(line.value("until", ""));
  plan.repetitions_least = line.value("repetitions_least", std::uint32_t{0});
  plan.revision = line.value("revision", 1);
  plan.folder = line.value("folder", "");
  plan.notes = line.value("notes", std::vector<std::string>());
  plan.variants = variants_of(line.value("variants", ""));
  plan.presentation = line.value("presentation", "");
  plan.held = line.value("held", HeldOverrides());
  plan.fixed = line.value("set", std::vector<std::string>());
  for (const Json& parameters : line.at("points")) {
    plan.points.emplace_back();
    for (const auto& [path, value] : parameters.items()) plan.points.back().parameters.push_back({path, value});
  }
  return plan;
}

Json to_json(const RunRecord& run) {
  Json metrics = Json::array();
  for (const Metric& metric : run.metrics) metrics.push_back({metric.name, metric.unit, metric.value});
  Json line{{"key", run.key},
            {"point", run.point},
            {"seed", run.seed},
            {"status", run.status},
            {"reason", run.reason},
            {"verdict", run.verdict},
            {"fingerprint", run.fingerprint},
            {"decisions_fingerprint", run.decisions_fingerprint},
            {"wall_time_s", run.wall_time_s},
            {"host", run.host},
            {"resolved", run.resolved},
            {"metrics", std::move(metrics)}};
  std::vector<std::size_t> vacuous;  // positions in `failed_checks`
  for (const CheckVerdict& check : run.failed_checks) {
    line["failed_checks"].push_back(Json::array({check.name, check.detail}));
    if (check.state == CheckState::vacuous) vacuous.push_back(line["failed_checks"].size() - 1);
  }
  if (!vacuous.empty()) line["vacuous_checks"] = vacuous;
  for (const ExpectationResult& missed : run.missed_expectations)
    line["missed_expectations"].push_back(Json::array({missed.name, missed.detail()}));
  if (!run.warnings.empty()) line["warnings"] = run.warnings;
  if (!run.notes.empty()) line["notes"] = run.notes;
  if (!run.advisories.empty()) line["advisories"] = run.advisories;
  if (!run.histograms.empty()) line["histograms"] = run.histograms;
  if (run.has_kept_up) line["has_kept_up"] = true;
  if (!run.settings.empty()) line["settings"] = run.settings;
  for (const RunInput& input : run.inputs) line["inputs"].push_back(Json::array({input.path, input.hash}));
  if (!run.packed_results.empty()) {
    line["results_key"] = run.results_key;
    line["packed_results"] = to_base64(run.packed_results);
  }
  return line;
}

RunRecord run_of(const Json& line) {
  RunRecord run{.key = line.at("key"),
                .point = line.at("point"),
                .seed = line.at("seed"),
                .status = line.at("status"),
                .reason = line.at("reason"),
                .verdict = line.at("verdict"),
                .fingerprint = line.at("fingerprint"),
                .decisions_fingerprint = line.at("decisions_fingerprint"),
                .wall_time_s = line.at("wall_time_s"),
                .host = line.at("host"),
                .resolved = line.value("resolved", "")};
  for (const Json& metric : line.at("metrics")) run.metrics.push_back({metric.at(0), metric.at(1), metric.at(2)});
  const auto vacuous = line.value("vacuous_checks", std::vector<std::size_t>());
  for (const Json& check : line.value("failed_checks", Json::array())) {
    // Earlier releases added the console's wording as a third item.
    CheckVerdict failure = stored_failure(check.at(0), check.at(check.size() > 2 ? 2 : 1));
    if (std::ranges::count(vacuous, run.failed_checks.size()) > 0) failure.state = CheckState::vacuous;
    run.failed_checks.push_back(std::move(failure));
  }
  for (const Json& missed : line.value("missed_expectations", Json::array()))
    run.missed_expectations.push_back({missed.at(0).get<std::string>(), {missed.at(1).get<std::string>()}});
  run.warnings = line.value("warnings", std::vector<std::string>());
  run.notes = line.value("notes", std::vector<std::string>());
  run.advisories = line.value("advisories", "");
  run.histograms = line.value("histograms", "");
  run.has_kept_up = line.value("has_kept_up", false);
  run.settings = line.value("settings", "");
  run.results_key = line.value("results_key", "");
  run.packed_results = from_base64(line.value("packed_results", ""));
  for (const Json& input : line.value("inputs", Json::array())) run.inputs.push_back({input.at(0), input.at(1)});
  return run;
}

constexpr std::string_view kBeforeHash = R"({"hash":")", kBeforeLine = R"(","line":)";

/// The content of a line, or nothing if it is not as it was written.
std::optional<Json> unpack(std::string_view text) {
  const std::string_view hash = text.substr(std::min(text.size(), kBeforeHash.size()), 32);
  const std::size_t begin = kBeforeHash.size() + hash.size() + kBeforeLine.size();
  if (text.size() <= begin || text.back() != '}' || !text.starts_with(kBeforeHash) ||
      text.substr(begin - kBeforeLine.size(), kBeforeLine.size()) != kBeforeLine)
    return std::nullopt;
  const std::string_view line = text.substr(begin, text.size() - begin - 1);
  if (hash != hash128(line).text()) return std::nullopt;
  return parse_json<Json>(line, BadJson::discarded);
}

std::string host_name() {
  char name[256] = {};
  return ::gethostname(name, sizeof name - 1) == 0 ? name : "unknown";
}

std::string name_start(const std::string& sweep) {
  return sweep + ".shard-";
}

/// Of a journal, as its name has it: `3-of-16`.
std::string shard_text(const fs::path& file, const std::string& sweep) {
  const std::string name = file.filename().string();
  const std::size_t begin = name.find(name_start(sweep)) + name_start(sweep).size();
  return name.substr(begin, name.find('.', begin) - begin);
}

}  // namespace

JournalWriter::JournalWriter(const fs::path& folder, const SweepPlan& plan, Shard shard) {
  std::error_code failed;
  fs::create_directories(folder, failed);
  if (failed) throw OutputError(folder, "cannot create the folder", failed.value());
  // Two attempts at one shard, on one machine or two, never share a file.
  for (int attempt = 1; file_ < 0; attempt++) {
    const std::string name =
        fmt::format("{}{}.{}-{}-{}.journal", name_start(plan.sweep), shard.text(), host_name(), ::getpid(), attempt);
    target_ = folder / name;
    partial_ = folder / fmt::format(".{}.partial", name);
    if (fs::exists(target_, failed)) continue;
    file_ = ::open(partial_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_APPEND | O_CLOEXEC, 0666);
    if (file_ < 0 && errno != EEXIST) throw OutputError(partial_, "cannot create the journal", errno);
  }
  append(line_of(to_json(plan)));
}

JournalWriter::~JournalWriter() {
  if (file_ >= 0) ::close(file_);
}

void JournalWriter::append(const std::string& text) {
  std::string_view rest = text;
  while (!rest.empty()) {
    const ssize_t written = ::write(file_, rest.data(), rest.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) throw OutputError(partial_, "cannot write the journal", errno);
    rest.remove_prefix(static_cast<std::size_t>(written));
  }
  if (::fdatasync(file_) != 0) throw OutputError(partial_, "cannot write the journal", errno);
}

void JournalWriter::add(const std::vector<RunRecord>& runs) {
  std::string text;
  for (const RunRecord& run : runs) text += line_of(to_json(run));
  append(text);
}

fs::path JournalWriter::publish() {
  if (::rename(partial_.c_str(), target_.c_str()) != 0) throw OutputError(target_, "cannot name the journal", errno);
  return target_;
}

JournalHead::JournalHead(SweepPlan plan) : plan_(std::make_shared<const SweepPlan>(std::move(plan))) {
  beginning_ = line_of(to_json(*plan_)).substr(0, kBeforeHash.size() + 32);
}

bool JournalHead::begins(const fs::path& journal) const {
  std::string text(beginning_.size(), '\0');
  std::ifstream(journal, std::ios::binary).read(text.data(), static_cast<std::streamsize>(text.size()));
  return is(text);
}

Journal read_journal(const fs::path& file, const JournalHead* known) {
  Journal journal;
  std::ifstream stream(file, std::ios::binary);
  if (!stream) {
    journal.problems.push_back(fmt::format("{}: cannot read the journal: {}", file.string(), std::strerror(errno)));
    return journal;
  }
  std::error_code failed;
  if (fs::file_size(file, failed) > kInputBytesMax &&
      file_kind(file) != FileKind::journal) {  // it may be one long line
    journal.problems.push_back(fmt::format("{}:1: this is not a journal of a sweep", file.string()));
    return journal;
  }
  const bool killed = file.extension() == ".partial";  // then it may end anywhere, and what is missing is done again
  std::size_t number = 0;
  for (std::string text; std::getline(stream, text);) {
    if (killed && stream.eof()) return journal;
    number++;
    if (number == 1 && known && known->is(text)) {
      journal.plan = known->plan();
      continue;
    }
    const auto problem = [&](std::string_view what) {
      journal.problems.push_back(fmt::format("{}:{}: {}", file.string(), number, what));
    };
    const std::optional<Json> line = unpack(text);
    try {
      if (!line) {
        problem(stream.eof() ? "the journal is cut off in this line; the lines before it are good"
                             : "this line is damaged and left out");
      } else if (number == 1 && line->value("conclave_journal", 0) == kJournalFormat) {
        journal.plan = std::make_shared<const SweepPlan>(plan_of(*line));
      } else if (journal.plan) {
        journal.runs.push_back(run_of(*line));
      }
    } catch (const Json::exception&) {
      problem("this line is no part of a journal of this version");
    }
    if (!journal.plan) {
      problem("this is not a journal of a sweep, or of another version of Conclave");
      break;
    }
  }
  if (number == 0 && !killed) journal.problems.push_back(fmt::format("{}: the journal is empty", file.string()));
  return journal;
}

void sort_by_age(std::vector<fs::path>& journals) {
  std::vector<std::pair<fs::file_time_type, fs::path>> dated;
  std::error_code failed;
  for (const fs::path& file : journals) dated.emplace_back(fs::last_write_time(file, failed), file);
  std::sort(dated.begin(), dated.end());
  for (std::size_t i = 0; i < dated.size(); i++) journals[i] = dated[i].second;
}

std::vector<fs::path> find_journals(const fs::path& folder, const std::string& sweep) {
  std::vector<fs::path> found;
  std::error_code failed;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, failed)) {
    std::string name = entry.path().filename().string();
    if (name.starts_with('.') && name.ends_with(".journal.partial"))
      name.erase(0, 1);
    else if (!name.ends_with(".journal"))
      continue;
    if (name.starts_with(name_start(sweep))) found.push_back(entry.path());
  }
  sort_by_age(found);
  return found;
}

std::vector<fs::path> find_journals(const fs::path& folder, const JournalHead& head, Shard shard) {
  const std::string& sweep = head.plan()->sweep;
  std::vector<fs::path> found = find_journals(folder, sweep);
  const std::string count = fmt::format("-of-{}", shard.count);
  std::erase_if(found, [&](const fs::path& file) {
    const std::string text = shard_text(file, sweep);
    return text != shard.text() && text.ends_with(count) && head.begins(file);
  });
  return found;
}

void supersede_journals(const fs::path& folder, const std::string& sweep) {
  const fs::path target = folder / "superseded";
  for (const fs::path& journal : find_journals(folder, sweep)) {
    std::error_code failed;
    fs::create_directories(target, failed);
    fs::path moved = target / journal.filename();
    for (int copy = 2; !failed && fs::exists(moved, failed); copy++)
      moved = target / fmt::format("{}-{}", copy, journal.filename().string());
    if (!failed) fs::rename(journal, moved, failed);
    if (failed) throw OutputError(moved, "cannot move the journal there", failed.value());
  }
}

}  // namespace conclave
