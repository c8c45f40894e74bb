// conclave shrink FILE: makes a scenario that fails small, and keeps the reason: what is left fails the same check on
// the same subject. With --swarm it is one that `conclave swarm` has drawn.

#include <fmt/format.h>

#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <stdexcept>

#include "cli/commands.hpp"
#include "cli/progress.hpp"
#include "cli/style.hpp"
#include "core/json.hpp"
#include "explorer/counterexample_file.hpp"
#include "explorer/shrink_scenario.hpp"
#include "process/interrupt.hpp"
#include "process/shell_word.hpp"
#include "process/workers.hpp"
#include "run/judged_run.hpp"
#include "scenario/yaml.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

struct ShrinkCommand {
  std::string file;
  std::vector<std::string> set;
  std::optional<std::uint64_t> seed;
  bool swarm = false;
  std::string check;
  unsigned jobs = 1;
  Duration time_limit = std::chrono::minutes(1);
  std::string out = "small.yaml";
  bool json = false;
};

/// What a failure is about; the events that show it have other numbers in every run.
Json reason_of(const Json& check) {
  Json subject = check.value("subject", Json::object());
  subject.erase("events");
  return {{"check", check["name"]}, {"subject", std::move(subject)}};
}

class Shrinking {
 public:
  explicit Shrinking(const ShrinkCommand& command) : command_(command) {}

  int run() {
    const Loaded loaded =
        load_scenario(command_.file, {.set = command_.set, .seed = command_.seed, .swarm = command_.swarm});
    if (!loaded.scenario) {
      fmt::print(stderr, "{}", loaded.errors);
      return kExitUsage;
    }
    const Scenario& scenario = *loaded.scenario;
    Value document = own_document(command_.file, command_.set);
    document.set("seed", Value::scalar(fmt::format("{}", scenario.seed)));
    if (command_.swarm) {
      std::erase_if(document.entries, [](const Value::Entry& entry) { return entry.key == "swarm"; });
      document.set("faults", *scenario.resolved.find("faults"));
    }
    move_document(document, scenario, command_.out);
    const Json first = fail(document);
    if (interrupt_asked) return kExitInterrupted;
    if (first.is_null()) {
      command_.json ? fmt::print("{}\n", json_line({{"file", command_.file}, {"fails", false}}))
                    : fmt::print("{} does not fail{}\n", command_.file,
                                 command_.check.empty() ? "" : fmt::format(" `{}`", command_.check));
      return kExitOk;
    }
    reason_ = reason_of(first);
    const std::size_t faults = count(document, "faults");
    const Value small =
        shrink_document(document, scenario.roster, [this](const auto& all) { return first_that_fails(all); });
    progress_.clear();
    tell(small, faults);
    return kExitCheckFailed;
  }

 private:
  static std::size_t count(const Value& document, std::string_view key) {
    const Value* list = document.find(key);
    return list ? list->items.size() : 0;
  }

  void tell(Value small, std::size_t faults) {
    const Json check = fail(small);
    expect_failure(small, reason_["check"], check["detail"]);
    write_file(command_.out, fmt::format("# Made small by `{} shrink {}`.\n{}", program_name(),
                                         shell_word(command_.file), write_yaml(small)));
    const std::string repeat = fmt::format("{} run {}", program_name(), shell_word(command_.out));
    if (command_.json) {
      fmt::print("{}\n", json_line({{"file", command_.file},
                                    {"fails", true},
                                    {"check", reason_["check"]},
                                    {"detail", check["detail"]},
                                    {"faults_before", faults},
                                    {"faults", count(small, "faults")},
                                    {"runs", runs_},
                                    {"scenario", command_.out},
                                    {"repeat", repeat}}));
      return;
    }
    const Style style(colour_allowed(stdout));
    fmt::print("{} {}: {}\n", style.red("✘"), reason_["check"].get<std::string>(), check["detail"].get<std::string>());
    fmt::print("    {} of {} faults are left after {} runs\n", count(small, "faults"), faults, runs_);
    if (const Value* left = small.find("faults"))
      for (const Value& fault : left->items) fmt::print("    {}\n", flow_text(fault));
    fmt::print("    repeat: {}\n", repeat);
  }

  /// The check that fails, as `run --json` has it; null if none does, or the document is refused, or takes too long.
  Json fail(const Value& document) {
    Workers worker(1, command_.time_limit);
    worker.start(0, [&] { return judge(document); });
    while (!worker.idle()) {
      if (interrupt_asked && reason_.is_null()) return nullptr;  // nothing is known yet
      for (const Workers::Ended& ended : worker.wait()) return failing(ended);
    }
    throw std::logic_error("a run has ended without a word");
  }

  /// In a process of its own.
  std::string judge(const Value& document) const {
    const Loaded loaded = load_scenario_text(write_yaml(document), command_.out);
    if (!loaded.scenario) return "[]";
    Run run(*loaded.scenario);
    return json_line(report_value(judge_run(*loaded.scenario, run))["checks"]);
  }

  Json failing(const Workers::Ended& ended) {
    runs_++;
    if (ended.timed_out || !ended.crash.empty()) return nullptr;
    Json idle;  // one that failed because it had nothing to judge says less than any other
    for (const Json& check : parse_json<Json>(ended.output)) {
      if (check["verdict"] != "fail") continue;
      const bool wanted =
          reason_.is_null() ? command_.check.empty() || check["name"] == command_.check : reason_of(check) == reason_;
      if (wanted && (check.value("judged", 1) != 0 || !reason_.is_null())) return check;
      if (wanted && idle.is_null()) idle = check;
    }
    return idle;
  }

  /// Some side by side; the first in their order counts, so the number of jobs changes nothing.
  std::optional<std::size_t> first_that_fails(const std::vector<Value>& documents) {
    progress_.show([&] { return fmt::format("{} runs", runs_); });
    for (std::size_t next = 0; next < documents.size() && !interrupt_asked;) {
      Workers workers(command_.jobs, command_.time_limit);
      std::optional<std::size_t> first;
      for (; next < documents.size() && !workers.full(); next++)
        workers.start(next, [&, number = next] { return judge(documents[number]); });
      while (!workers.idle() && !interrupt_asked)
        for (const Workers::Ended& ended : workers.wait())
          if (!failing(ended).is_null()) first = std::min(first.value_or(ended.tag), ended.tag);
      if (first) return first;
    }
    return std::nullopt;
  }

  const ShrinkCommand& command_;
  Progress progress_{std::chrono::seconds(1)};
  Json reason_;  ///< null until it is known
  std::uint64_t runs_ = 0;
};

int execute(const ShrinkCommand& command) {
  keep_own_file(command.file, command.out);
  hear_interrupts();
  return Shrinking(command).run();
}

}  // namespace

void add_shrink(const Command& app) {
  auto command = std::make_shared<ShrinkCommand>();
  const Command shrink = app.add("shrink", "make a failing scenario small: what is left fails for the same reason");
  shrink.option("FILE", command->file, "a scenario that fails").shipped().required();
  shrink.flag("--swarm", command->swarm, "with the faults that `conclave swarm` draws for the seed");
  shrink.seed(command->seed, "instead of the scenario's");
  shrink.option("--check", command->check, "the check to keep failing (default: the first that fails)");
  shrink.changes("--set", command->set, "change one value, as for `run`");
  shrink.jobs(command->jobs);
  shrink.time_limit(command->time_limit);
  shrink.option("-o,--out", command->out, "the small scenario is written here (default: small.yaml)");
  shrink.flag("--json", command->json, "print one JSON object");
  shrink.runs([command] { return execute(*command); });
}

}  // namespace conclave
