// conclave_bench [OPTION]... [PART OF A TITLE]...: measures the rows and prints the table.

#include <fmt/format.h>
#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <utility>

#include "core/statistics/median.hpp"
#include "performance/bench/bench.hpp"
#include "performance/bench/beside.hpp"
#include "performance/bench/instructions.hpp"
#include "performance/bench/process.hpp"
#include "simulator/engine/system/cores.hpp"

namespace conclave::bench {

void stay_on_one_core() {
  cpu_set_t allowed{};
  CPU_SET(sched_getcpu(), &allowed);
  if (sched_setaffinity(0, sizeof allowed, &allowed) != 0) throw std::runtime_error("cannot stay on one core");
}

Case on_one_core(Case free) {
  const auto confined = [run = std::move(free.run)] {
    stay_on_one_core();
    return run();
  };
  return {std::move(free.name), confined};
}

Target times_faster(std::size_t other, double limit) {
  return case_times_faster(0, other, limit);
}

Target case_times_faster(std::size_t ours, std::size_t other, double limit) {
  return {.against = other,
          .sense = Target::Sense::at_least,
          .limit = limit,
          .unit = "×",
          .figure = [=](const Medians& medians) { return medians[ours].rate() / medians[other].rate(); },
          .ours = ours};
}

Target times_the_time(std::size_t other, double limit) {
  return {.against = other,
          .sense = Target::Sense::at_most,
          .limit = limit,
          .unit = "× the time",
          .figure = [other](const Medians& medians) { return medians[other].rate() / medians[0].rate(); }};
}

Target within_milliseconds(double limit) {
  return {.against = 0,
          .sense = Target::Sense::at_most,
          .limit = limit,
          .unit = "ms",
          .figure = [](const Medians& medians) { return medians[0].seconds * 1e3; }};
}

Target within_mebibytes(double limit) {
  return {.against = 0,
          .sense = Target::Sense::at_most,
          .limit = limit,
          .unit = "MiB",
          .figure = [](const Medians& medians) { return medians[0].peak_mib; }};
}

Target grows_at_most(std::size_t other, double limit, std::string unit, double Measurement::*quantity) {
  return {.against = other,
          .sense = Target::Sense::at_most,
          .limit = limit,
          .unit = std::move(unit),
          .figure = [=](const Medians& medians) { return medians[0].*quantity / medians[other].*quantity; }};
}

Target as_guard(Target target) {
  target.guard = true;
  return target;
}

Measurement measure_apart(const std::string& title, const std::string& name, const std::string& program) {
  const std::string text = output_of({"/proc/self/exe", "--measure", title, name, program});
  Measurement measured;
  if (std::sscanf(text.c_str(), "%lf %lf %lf %lf %lf", &measured.seconds, &measured.work, &measured.peak_mib,
                  &measured.events, &measured.completed) != 5)
    throw std::runtime_error("no measurement: " + text);
  return measured;
}

namespace {

using Samples = std::vector<Measurement>;

std::vector<Row> all_rows() {
  std::vector<Row> rows;
  for (const auto& part :
       {voting_rows,   queue_rows, consensus_rows, hierarchy_rows, scale_rows,     program_rows, delivery_rows,
        auction_rows,  sweep_rows, thousands_rows, attacked_rows,  realistic_rows, steady_rows,  gossip_rows,
        movement_rows, model_rows, tcp_rows,       peer_rows,      command_rows,   wait_rows,    large_message_rows,
        lasting_rows})
    for (Row& row : part()) rows.push_back(std::move(row));
  return rows;
}

// One measurement: a process.

/// Of this process and of those that it has started, whichever was the greatest.
double peak_mib() {
  rusage self{}, started{};
  getrusage(RUSAGE_SELF, &self);
  getrusage(RUSAGE_CHILDREN, &started);
  return static_cast<double>(std::max(self.ru_maxrss, started.ru_maxrss)) / 1024;
}

int measure_here(const std::string& title, const std::string& name) {
  for (const Row& row : all_rows()) {
    if (row.title != title) continue;
    for (const Case& wanted : row.cases) {
      if (wanted.name != name) continue;
      Measurement measured = wanted.run();
      if (!case_state().program.empty()) measured = case_state().last_command;
      fmt::print("{} {} {} {} {}\n", measured.seconds, measured.work,
                 measured.peak_mib > 0 ? measured.peak_mib : peak_mib(), case_state().events, measured.completed);
      return 0;
    }
  }
  return 1;
}

/// Runs what the row's InstructionGuard counts.
int run_counted(const std::string& title) {
  for (const Row& row : all_rows())
    if (row.title == title && row.instructions) return row.instructions->run().work > 0 ? 0 : 1;
  return 1;
}

/// Throws unless all cases have about as much of the quantity as the first.
void require_alike(const Row& row, const std::vector<Samples>& samples, double Measurement::*quantity,
                   std::string_view unit) {
  const double first = samples[0].front().*quantity;
  for (std::size_t i = 1; i < samples.size(); i++) {
    if (const double other = samples[i].front().*quantity; std::abs(other - first) > row.alike * first)
      throw std::runtime_error(fmt::format("{}: {} {} by {}, {} by {}", row.title, first, unit, row.cases[0].name,
                                           other, row.cases[i].name));
  }
}

/// By case. They take turns.
std::vector<Samples> measure(const Row& row) {
  std::vector<Samples> samples(row.cases.size());
  const Stopwatch spent;
  for (int repeat = 0; row.has_turn(repeat, spent.seconds()); repeat++)
    for (std::size_t i = 0; i < row.cases.size(); i++)
      samples[i].push_back(measure_apart(row.title, row.cases[i].name));
  require_alike(row, samples, &Measurement::work, row.counts);
  require_alike(row, samples, &Measurement::completed, "completed units of work");
  return samples;
}

double median(const Samples& samples, double Measurement::*what) {
  std::vector<double> values;
  for (const Measurement& sample : samples) values.push_back(sample.*what);
  return conclave::median(std::move(values));
}

Medians medians_of(const std::vector<Samples>& samples) {
  Medians medians;
  for (const Samples& some : samples) {
    medians.push_back({median(some, &Measurement::seconds), some.front().work, median(some, &Measurement::peak_mib)});
  }
  return medians;
}

/// The median of the figures of all turns. A machine changes its speed from second to second, so the medians of two
/// cases may be of different speeds, where neighbours in one turn mostly are not.
double figure_of(const Target& target, const std::vector<Samples>& samples) {
  std::vector<double> figures;
  for (std::size_t repeat = 0; repeat < samples[0].size(); repeat++) {
    Medians turn;
    for (const Samples& some : samples) turn.push_back(some[repeat]);
    figures.push_back(target.figure(turn));
  }
  return conclave::median(std::move(figures));
}

// The table.

/// Three significant digits.
std::string rounded(double value) {
  if (value >= 100) return fmt::format("{:.0f}", value);
  if (value < 0.2) return fmt::format("{:.3f}", value);
  return value >= 10 ? fmt::format("{:.1f}", value) : fmt::format("{:.2f}", value);
}

std::string duration_text(double seconds) {
  return seconds < 1 ? rounded(seconds * 1e3) + " ms" : rounded(seconds) + " s";
}

std::string count_text(double count) {
  if (count >= 1e6) return rounded(count / 1e6) + " M";
  return count >= 1e3 ? rounded(count / 1e3) + " k" : rounded(count);
}

std::string describe(const Measurement& median) {
  const std::string speed = median.work > 1 ? ", " + count_text(median.rate()) + "/s" : "";
  return fmt::format("{}{}, {:.0f} MiB", duration_text(median.seconds), speed, median.peak_mib);
}

void print_line(std::string_view work, std::string_view ours, std::string_view other, std::string_view figure,
                std::string_view target, std::string_view met) {
  fmt::print("| {:<71} | {:<28} | {:<60} | {:>15} | {:>16} | {:<11} |\n", work, ours, other, figure, target, met);
  std::fflush(stdout);
}

/// A line for each target.
void print_row(const Row& row, const std::vector<Samples>& samples, const Medians& medians) {
  const double work = medians[0].work;
  const std::string amount = work > 1 ? fmt::format(" ({} {})", count_text(work), row.counts) : "";
  for (const Target& target : row.targets) {
    const bool first = &target == &row.targets.front();
    const double figure = figure_of(target, samples);
    const std::string other =
        target.against == 0 ? ""
                            : fmt::format("{}: {}", row.cases[target.against].name, describe(medians[target.against]));
    const std::string subject = first ? row.title + amount : target.ours == 0 ? "" : "  " + row.cases[target.ours].name;
    const bool met = target.met(figure);
    const char* const verdict = target.guard ? (met ? "guard holds" : "regressed") : (met ? "met" : "not met");
    const std::string limit =
        fmt::format("{} {:g} {}", target.sense == Target::Sense::at_least ? "≥" : "≤", target.limit, target.unit);
    const char* const without_limit = target.guard ? "no record" : "";
    const bool has_limit = !std::isnan(target.limit);
    print_line(subject, subject.empty() ? "" : describe(medians[target.ours]), other,
               fmt::format("{} {}", rounded(figure), target.unit), has_limit ? limit : "",
               has_limit ? verdict : without_limit);
  }
}

nlohmann::ordered_json json_of(const Row& row, const std::vector<Samples>& samples, const Medians& medians) {
  nlohmann::ordered_json json{{"work", row.title}, {"counts", row.counts}};
  for (std::size_t i = 0; i < samples.size(); i++) {
    nlohmann::ordered_json one{{"name", row.cases[i].name},
                               {"amount", medians[i].work},
                               {"events", samples[i].front().events},
                               {"median_s", medians[i].seconds},
                               {"peak_mib", medians[i].peak_mib}};
    for (const Measurement& sample : samples[i]) one["all_s"].push_back(sample.seconds);
    json["cases"].push_back(std::move(one));
  }
  for (const Target& target : row.targets) {
    const double figure = figure_of(target, samples);
    json["targets"].push_back({{"against", target.against == 0 ? "" : row.cases[target.against].name},
                               {"figure", figure},
                               {target.sense == Target::Sense::at_least ? "at_least" : "at_most", target.limit},
                               {"unit", target.unit},
                               {"of", row.cases[target.ours].name},
                               {"guard", target.guard},
                               {"met", target.met(figure)}});
    if (std::isnan(target.limit)) json["targets"].back().erase("met");
  }
  return json;
}

double load_now() {
  double load = 0;
  getloadavg(&load, 1);
  return load;
}

void print_head() {
  fmt::print(
      "Medians of 1 to 25 runs, the two sides in turn, each a process of its own; one thread. {} cores, load {:.1f}\n"
      "before the first. Times are those of the event loop unless the row says more; memory is the process's peak.\n"
      "Times of rows with a prefix such as thousands/, except tcp/fan-out, are the CPU time of a whole process.\n"
      "\n"
      "What is compared. Conclave: messages wait for both access links (1 Gbit/s unless the row says more), every "
      "event\n"
      "goes into the fingerprint and the metrics. SimGrid actors, default form: contention on all links (LV08).\n"
      "SimGrid actors, fastest form: no contention (FATPIPE, no cross-traffic, no TCP window). Bare heap, bare "
      "windows:\n"
      "no contention at the receiver, no agents, no records; only the times of deliveries.\n"
      "\n",
      usable_cores(), load_now());
  print_line("work", "conclave", "compared with", "figure", "target", "");
  print_line("---", "---", "---", "---:", "---:", "---");
}

struct Options {
  std::string json_file;
  int repeats = 0;     ///< instead of each row's own number
  double seconds = 0;  ///< for Row::enough_seconds
  std::string beside;  ///< another `conclave` program
  bool list = false;
  std::vector<std::string> parts;  ///< of titles; none selects all rows
};

Options parse(const std::vector<std::string>& arguments) {
  Options options;
  for (std::size_t i = 0; i < arguments.size(); i++) {
    const std::string& argument = arguments[i];
    if (argument == "--json" && i + 1 < arguments.size()) {
      options.json_file = arguments[++i];
    } else if (argument == "--repeats" && i + 1 < arguments.size() && std::atoi(arguments[i + 1].c_str()) > 0) {
      options.repeats = std::atoi(arguments[++i].c_str());
    } else if (argument == "--seconds" && i + 1 < arguments.size() && std::atof(arguments[i + 1].c_str()) > 0) {
      options.seconds = std::atof(arguments[++i].c_str());
    } else if (argument == "--beside" && i + 1 < arguments.size()) {
      options.beside = arguments[++i];
      if (access(options.beside.c_str(), X_OK) != 0)
        throw std::runtime_error(
            fmt::format("--beside: cannot execute `{}`; expected the path of a `conclave` program", options.beside));
    } else if (argument == "--list") {
      options.list = true;
    } else if (argument.starts_with("--")) {
      throw std::runtime_error(
          "usage: conclave_bench [--json FILE] [--repeats N] [--seconds S] [--beside PROGRAM] [--list] [PART OF A "
          "TITLE]...");
    } else {
      options.parts.push_back(argument);
    }
  }
  return options;
}

std::vector<Row> selected_rows(const Options& options) {
  std::vector<Row> rows = all_rows();
  const auto selects = [](const std::string& part, const Row& row) {
    return row.title.find(part) != std::string::npos;
  };
  for (const std::string& part : options.parts)
    if (std::none_of(rows.begin(), rows.end(), [&](const Row& row) { return selects(part, row); }))
      throw std::runtime_error(fmt::format("no title contains `{}`; --list prints the titles", part));
  std::erase_if(rows, [&](const Row& row) {
    return !options.parts.empty() && std::none_of(options.parts.begin(), options.parts.end(),
                                                  [&](const std::string& part) { return selects(part, row); });
  });
  for (Row& row : rows) {
    if (options.repeats > 0) row.repeats = options.repeats;
    if (options.seconds > 0) row.enough_seconds = options.seconds;
  }
  return rows;
}

/// In a process of its own, so that its memory counts for no case.
double calibrate() {
  return std::stod(output_of({"/proc/self/exe", "--calibrate"}));
}

/// False if a row could not be measured. The other rows are measured all the same.
bool measure_rows(const std::vector<Row>& rows, nlohmann::ordered_json& json) {
  print_head();
  bool complete = true;
  double calibration = calibrate();
  for (Row row : rows) {
    try {
      const double instructions = row.instructions ? count_instructions(row) : 0;
      if (row.instructions) row.targets.push_back(instruction_target(row, instructions));
      const std::vector<Samples> samples = measure(row);
      const Medians medians = medians_of(samples);
      print_row(row, samples, medians);
      json.push_back(json_of(row, samples, medians));
      if (row.instructions) json.back()["instructions"] = instructions;
      const double before = std::exchange(calibration, calibrate());
      json.back()["calibration_s"] = (before + calibration) / 2;
    } catch (const std::runtime_error& error) {
      fmt::print(stderr, "{}\n", error.what());
      print_line(row.title, "", "", "", "", "failed");
      complete = false;
    }
  }
  return complete;
}

bool run_bench(const Options& options) {
  const std::vector<Row> rows = selected_rows(options);
  if (options.list) {
    for (const Row& row : rows) fmt::print("{}\n", row.title);
    return true;
  }
  nlohmann::ordered_json json{{"cores", usable_cores()}, {"load", load_now()}, {"compiler", __VERSION__}};
  auto& lines = json[options.beside.empty() ? "rows" : "comparisons"] = nlohmann::ordered_json::array();
  const bool complete =
      options.beside.empty() ? measure_rows(rows, lines) : measure_beside(options.beside, rows, lines);
  if (options.json_file.empty()) return complete;
  std::ofstream file(options.json_file);
  file << json.dump(2) << '\n';
  if (!file.flush()) throw std::runtime_error("cannot write " + options.json_file);
  return complete;
}

}  // namespace

}  // namespace conclave::bench

int main(int argc, char** argv) {
  using namespace conclave::bench;
  std::vector<std::string> arguments(argv + 1, argv + argc);
  try {
    if (arguments.size() >= 3 && arguments[0] == "--measure") {
      if (arguments.size() > 3) case_state().program = arguments[3];
      return measure_here(arguments[1], arguments[2]);
    }
    if (arguments.size() == 2 && arguments[0] == "--count") return run_counted(arguments[1]);
    if (arguments.size() == 1 && arguments[0] == "--calibrate") {
      fmt::print("{}\n", calibration_seconds());
      return 0;
    }
    return run_bench(parse(arguments)) ? 0 : 1;
  } catch (const std::exception& error) {
    fmt::print(stderr, "{}\n", error.what());
    return 1;
  }
}
