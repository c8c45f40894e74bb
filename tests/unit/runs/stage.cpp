#include "unit/runs/stage.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "core/catalog.hpp"
#include "unit/source_dir.hpp"

namespace conclave::stage {

namespace {

Act current_act;

class TestActor final : public Protocol {
 public:
  void step(const View& view, const Input& input, Outbox& out) override { current_act(view, input, out); }
};

const bool registered =
    ProtocolCatalog::add<TestActor>({.name = "test_actor", .family = "any", .summary = "does what the test says"});

class Recorder final : public Observer {
 public:
  explicit Recorder(std::vector<Event>& events) : events_(events) {}
  EventKinds interests() const override { return EventKinds::all(); }
  void observe(const Event& event) override { events_.push_back(event); }

 private:
  std::vector<Event>& events_;
};

std::string complete(std::string yaml) {
  for (const char* line : {"title: test\n", "seed: 1\n", "stop_at: 1h\n"}) {
    const std::string key(line, std::string_view(line).find(':') + 1);
    if (yaml.rfind(key, 0) != 0 && yaml.find("\n" + key) == std::string::npos) yaml += line;
  }
  return yaml;
}

}  // namespace

RecordPtr parcel(std::uint32_t bytes, std::uint32_t label) {
  return share(Parcel{.label = label, .filler = {bytes - 12}});
}

std::vector<Event> Recording::of(EventKind kind, std::uint32_t agent) const {
  std::vector<Event> found;
  for (const Event& event : events)
    if (event.kind == kind && index(event.agent) == agent) found.push_back(event);
  return found;
}

Recording play(const std::string& yaml, Act act) {
  return play(yaml, std::move(act), {});
}

Recording play(const std::string& yaml, Act act, std::function<bool(Time)> poll, unsigned threads) {
  current_act = std::move(act);
  const Loaded loaded =
      load_scenario_text(complete(yaml), source_dir() + "/tests/unit/runs/test.yaml");
  REQUIRE_MESSAGE(loaded.scenario.has_value(), loaded.errors);
  Recording recording;
  Recorder recorder(recording.events);
  PreparedRun run(*loaded.scenario);
  recording.result = execute(run, {.observers = {&recorder}, .poll = std::move(poll), .threads = threads});
  return recording;
}

RunResult play_unobserved(const std::string& yaml, Act act, unsigned threads) {
  current_act = std::move(act);
  const Loaded loaded = load_scenario_text(complete(yaml), source_dir() + "/tests/unit/runs/test.yaml");
  REQUIRE_MESSAGE(loaded.scenario.has_value(), loaded.errors);
  PreparedRun run(*loaded.scenario);
  return execute(run, {.observers = {}, .threads = threads});
}

std::vector<std::vector<Event>> rehearse_twice_and_play(const std::string& yaml, Act act) {
  current_act = std::move(act);
  const Loaded loaded = load_scenario_text(complete(yaml), source_dir() + "/tests/unit/runs/test.yaml");
  REQUIRE_MESSAGE(loaded.scenario.has_value(), loaded.errors);
  PreparedRun run(*loaded.scenario);
  std::vector<std::vector<Event>> plays(3);
  for (std::vector<Event>& events : plays) {
    Recorder recorder(events);
    const RunOptions options{.observers = {&recorder}};
    if (&events == &plays.back()) {
      execute(run, options);
    } else {
      rehearse(run, *loaded.scenario, options);
    }
  }
  return plays;
}

std::string in_child(const std::function<std::string()>& work) {
  int ends[2];
  REQUIRE(pipe(ends) == 0);
  const pid_t child = fork();
  if (child == 0) {
    const std::string text = work();
    for (std::size_t at = 0; at < text.size();) {
      const ssize_t written = write(ends[1], text.data() + at, text.size() - at);
      if (written <= 0) break;
      at += static_cast<std::size_t>(written);
    }
    _exit(0);
  }
  close(ends[1]);
  std::string text;
  char buffer[4096];
  for (ssize_t got; (got = read(ends[0], buffer, sizeof buffer)) > 0;)
    text.append(buffer, static_cast<std::size_t>(got));
  close(ends[0]);
  int status = 0;
  waitpid(child, &status, 0);
  CHECK(WIFEXITED(status));
  return text;
}

std::string write_platform(const std::string& body) {
  const std::string path =
      fmt::format("{}/conclave-platform-{}.xml", std::filesystem::temp_directory_path().string(), getpid());
  std::ofstream(path) << "<?xml version='1.0'?>\n<!DOCTYPE platform SYSTEM \"https://simgrid.org/simgrid.dtd\">\n"
                      << "<platform version=\"4.1\">\n"
                      << body << "\n</platform>\n";
  return path;
}

std::string refusal(const std::string& yaml) {
  const Loaded loaded =
      load_scenario_text(complete(yaml), source_dir() + "/tests/unit/runs/test.yaml");
  if (!loaded.scenario) return loaded.errors;
  try {
    PreparedRun run(*loaded.scenario);
  } catch (const PlatformError& error) {
    return error.what();
  }
  return {};
}

}  // namespace conclave::stage
