// Any program as an agent: it reads messages from its standard input and writes messages to its standard output, one
// JSON object a line, as Maelstrom's nodes do (github.com/jepsen-io/maelstrom, doc/protocol.md):
//
//   {"src": "c1", "dest": "n1", "body": {"type": "echo", "msg_id": 1, "echo": "hello"}}
//
// To the simulator it is a protocol like others: an input is a line to read, what it writes until it is idle are the
// effects, and the time at which it wants to go on is a timer. The first line is `init`, with its name and those of its
// group. What it writes to its standard error is in the trace, at the event at which it wrote it.

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <memory>
#include <set>

#include "core/catalog.hpp"
#include "core/json.hpp"
#include "core/user_error.hpp"
#include "programs/program.hpp"
#include "programs/virtual_program.hpp"
#include "words/maelstrom/events.hpp"
#include "words/maelstrom/messages.hpp"
#include "words/maelstrom/names.hpp"

namespace conclave {

enum class ProgramClock { simulated, machine };

template <>
struct Choices<ProgramClock> {
  static constexpr std::pair<ProgramClock, std::string_view> kNames[] = {{ProgramClock::simulated, "simulated"},
                                                                         {ProgramClock::machine, "machine"}};
};

namespace {

/// Lines of its log that one step puts into the trace.
constexpr std::size_t kLogLinesMax = 1000;

class MaelstromNode final : public Protocol {
 public:
  struct Options {
    std::vector<std::string> program;
    std::vector<std::string> environment;
    std::uint32_t first = 0;
    ProgramClock clock = ProgramClock::simulated;
    ByteCount memory{4'000'000'000};
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .require("program", &Options::program,
                       "executable and its arguments, which are not interpreted by a shell")
              .add("environment", &Options::environment, "additional environment variables, each as NAME=value")
              .add("first", &Options::first, "index in the first node's ID: 1 gives n1, n2, …", {.most = 1u})
              .add("clock", &Options::clock,
                   "simulated: the program's clocks, sleeps and timeouts use simulated time; machine: the run proceeds "
                   "in real time and is not reproducible")
              .add("memory", &Options::memory, "limit on the writable memory of each program");
      return table;
    }
  };

  MaelstromNode(const Options& options, const Deployment& deployment)
      : options_(options),
        names_(deployment.roster, options.first),
        seed_(Stream(deployment.seed, "program").child(index(deployment.self)).at(deployment.instance)) {}

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    const Value* program = written.find("program");
    const Location at = program ? program->at : written.at;
    if (options.program.empty() || options.program[0].empty())
      return diagnostics.error(at, "`program` is empty", "expected a file and its arguments, as in [./node, --flag]");
    const std::string& file = options.program[0];
    if (file.find('/') != std::string::npos && access(file.c_str(), X_OK) != 0)
      diagnostics.error(
          at, fmt::format("`{}` cannot be run", file),
          access(file.c_str(), F_OK) == 0 ? "it is not executable: try `chmod +x`" : "there is no such file");
    for (const std::string& variable : options.environment)
      if (variable.find('=') == std::string::npos || variable.front() == '=')
        diagnostics.error(written.find("environment")->at, fmt::format("`{}` is not a variable assignment", variable),
                          "expected NAME=value");
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input)) begin(view, out);
    if (!program_) return;
    if (const auto* message = std::get_if<Message>(&input)) {
      const auto* said = message->body->as<NodeMessage>();
      if (!said) return;  // of a protocol that it does not speak
      const Json body = said->body.parse();
      if (!body.is_object()) return;
      hear(names_.of(message->from), view, body);
    }
    go_on(view, out);
  }

 private:
  enum Timer : std::uint32_t { kWakes };

  void begin(const View& view, Outbox& out) {
    const ProgramCommand command{options_.program, options_.environment, options_.memory.bytes, seed_};
    const bool simulated = options_.clock == ProgramClock::simulated && can_rule_time();
    try {
      program_ = simulated ? start_virtual_program(command) : start_real_program(command);
    } catch (const UserError& error) {
      return out.emit(fault(error.what(), {}));
    }
    if (!simulated) {
      ProgramInRealTime said;
      said.why = options_.clock == ProgramClock::machine ? "asked for" : "this machine does not let it be traced";
      out.emit(std::move(said));
    }
    Json everyone = Json::array();
    for (const AgentId peer : view.peers) everyone.push_back(names_.of(peer));
    program_->run(view.now);
    hear("c0", view,
         {{"type", "init"}, {"msg_id", kInit}, {"node_id", names_.of(view.self)}, {"node_ids", std::move(everyone)}});
  }

  void hear(const std::string& from, const View& view, const Json& body) {
    const Json line{{"id", heard_++}, {"src", from}, {"dest", names_.of(view.self)}, {"body", body}};
    program_->hear(json_line(line));
  }

  /// Lets the program do all that it does now, and takes over what it has written.
  void go_on(const View& view, Outbox& out) {
    if (over_) return;
    program_->run(view.now);
    std::vector<std::string> log = program_->take_log();
    if (log.size() > kLogLinesMax) log.resize(kLogLinesMax);
    for (std::string& line : log) out.emit(note(std::move(line)));
    const std::vector<std::string> output = program_->take_output();
    if (program_->ended()) {
      over_ = true;
      out.emit(fault(*program_->ended(), program_->last_lines()));
    } else if (const Time wakes = program_->wakes(); wakes != kNever) {
      out.set_timer({kWakes}, std::max(wakes - view.now, Duration(1)));
    }
    for (const std::string& line : output) say(line, out);
  }

  /// One line of the program's output: a message, or a fault.
  void say(const std::string& line, Outbox& out) {
    Json message = parse_json<Json>(line, BadJson::discarded);
    if (message.is_discarded()) return refuse("it wrote a line that is no JSON", line, out);
    const auto text = [&message](const char* key) {
      const auto member = message.find(key);
      return member != message.end() && member->is_string() ? member->get<std::string>() : std::string();
    };
    const auto body = message.is_object() ? message.find("body") : message.end();
    if (!message.is_object() || text("dest").empty() || body == message.end() || !body->is_object() ||
        type_of(*body).empty())
      return refuse("it wrote JSON that is no message: `dest` and `body` with a `type` are needed", line, out);
    if (!ready_ && type_of(*body) == "init_ok") return void(ready_ = true);
    const std::string dest = text("dest");
    const std::optional<AgentId> to = names_.agent(dest);
    if (!to) return refuse(fmt::format("it wrote to `{}`, which is nobody", dest), line, out);
    out.send(*to, node_message(*body));
  }

  /// Says so once for each kind of problem: a program that is wrong is wrong again and again.
  void refuse(const std::string& problem, const std::string& line, Outbox& out) {
    if (refused_.size() < kLastLinesMax && refused_.insert(problem).second) out.emit(fault(problem, line));
  }

  static ProgramFault fault(std::string problem, std::string last_lines) {
    ProgramFault said;
    said.problem = std::move(problem);
    said.last_lines.text = std::move(last_lines);
    return said;
  }
  static ProgramLog note(std::string line) {
    ProgramLog said;
    said.line.text = std::move(line);
    return said;
  }

  static constexpr int kInit = 1;

  const Options options_;
  const NodeNames names_;
  const std::uint64_t seed_;
  std::shared_ptr<Program> program_;  ///< a copy of this agent would share it: a process cannot be copied
  std::uint64_t heard_ = 0;
  bool ready_ = false;  ///< it has answered `init`
  bool over_ = false;
  std::set<std::string> refused_;
};

const bool registered = ProtocolCatalog::add<MaelstromNode>(
    {.name = "maelstrom",
     .family = "maelstrom",
     .summary = "runs an external program that speaks Maelstrom's JSON protocol on standard input and output",
     .uses_host = true});

}  // namespace
}  // namespace conclave
