// Any program as an agent: it reads messages from its standard input and writes messages to its standard output, one
// JSON object a line, as Maelstrom's nodes do (github.com/jepsen-io/maelstrom, doc/protocol.md):
//
//   {"src": "c1", "dest": "n1", "body": {"type": "echo", "msg_id": 1, "echo": "hello"}}
//
// To the simulator it is a protocol like any other. An input is a line for the program to read, the lines that it
// writes until it is idle are the effects, and the time at which it must continue is a timer. The first line is `init`,
// with its name and those of its group. Its standard error is in the trace, at the event at which it was written.
//
//   Start ── seeded delay ──► launch, `init` ── `init_ok` ──► requests of clients ── all clients finished ──► stopped

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/catalog.hpp"
#include "core/clock.hpp"
#include "core/estimates/protocol_growth.hpp"
#include "core/machine_fault.hpp"
#include "core/text/json.hpp"
#include "core/timer_names.hpp"
#include "core/user_error.hpp"
#include "protocols/programs/envelope.hpp"
#include "protocols/programs/launch_hint.hpp"
#include "protocols/programs/program.hpp"
#include "protocols/programs/virtual_program.hpp"
#include "words/maelstrom/events.hpp"
#include "words/maelstrom/harness.hpp"
#include "words/maelstrom/messages.hpp"
#include "words/maelstrom/names.hpp"

namespace conclave {

enum class ProgramClock { simulated, machine };

template <>
struct Choices<ProgramClock> {
  static constexpr std::pair<ProgramClock, std::string_view> kNames[] = {{ProgramClock::simulated, "simulated"},
                                                                         {ProgramClock::machine, "machine"}};
};

enum class ProgramDisk { lost, kept };

template <>
struct Choices<ProgramDisk> {
  static constexpr std::pair<ProgramDisk, std::string_view> kNames[] = {{ProgramDisk::lost, "lost"},
                                                                        {ProgramDisk::kept, "kept"}};
};

namespace {

/// The most lines of a program's log that one step puts into the trace.
constexpr std::size_t kLogLinesMax = 1000;

/// Maelstrom's time limits for the replies to `init` and `topology`.
constexpr Duration kInitTimeout = std::chrono::seconds(10), kTopologyTimeout = std::chrono::seconds(5);
/// How often a node that is being set up renews its hold on the clients.
constexpr Duration kHoldRenewal = std::chrono::milliseconds(50);

/// Up to 100 programs start in different milliseconds, in a seeded order. So generators that are seeded from the clock
/// differ, as they do on a real machine.
Duration launch_delay(const Roster& roster, AgentId self, std::uint64_t seed) {
  constexpr std::uint64_t kMillisecond = 1'000'000, kSlotsMax = 100, kFirstSlotMax = 8;
  const Stream draws(seed, "program_start");
  const std::uint64_t own = draws.child(roster.random_key(self)).at(0);

  std::uint64_t programs = 0, earlier = 0;
  for (const Group& group : roster.groups()) {
    if (group.protocol != ProtocolCatalog::built_in_name("maelstrom")) continue;
    for (const AgentId other : group.agents) {
      programs++;
      earlier += draws.child(roster.random_key(other)).at(0) < own;
    }
  }

  const std::uint64_t slot = std::max<std::uint64_t>(2, kMillisecond * kSlotsMax / std::max(programs, kSlotsMax));
  return Duration(
      static_cast<std::int64_t>(draws.at(0) % kFirstSlotMax * kMillisecond + earlier * slot + own % (slot / 2)));
}

/// The part of a node that outlasts a restart without state.
struct NodeRecord {
  std::uint64_t launches = 0;
  std::shared_ptr<ProgramFolder> folder;
  Json topology;  ///< the request, which is repeated after a restart
};

class MaelstromNode final : public Protocol {
 public:
  struct Options {
    std::vector<std::string> program;
    std::vector<std::string> environment;
    std::uint32_t first = 0;
    std::vector<std::string> names;
    ProgramDisk disk = ProgramDisk::lost;
    Duration busy_limit = std::chrono::seconds(20);
    ProgramClock clock = ProgramClock::simulated;
    ByteCount memory{4'000'000'000};
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .require("program", &Options::program,
                       "executable and its arguments, which are not interpreted by a shell")
              .add("environment", &Options::environment, "additional environment variables, each as NAME=value")
              .add("first", &Options::first, "index in the first node's ID: 1 gives n1, n2, …", {.most = 1u})
              .add("names", &Options::names, "IDs of the nodes, instead of the group's name and an index")
              .add("disk", &Options::disk, "whether the working folder survives a restart with `state: lost`")
              .add("busy_limit", &Options::busy_limit, "real CPU time that a program may spend on one input",
                   {.least = Duration(1)})
              .add("clock", &Options::clock,
                   "simulated: the program's clocks, sleeps and timeouts use simulated time; machine: the run proceeds "
                   "in real time and is not reproducible")
              .add("memory", &Options::memory, "limit on the writable memory of each program");
      return table;
    }
  };

  MaelstromNode(const Options& options, const Deployment& deployment)
      : options_(options),
        names_(deployment.roster, options.first, deployment.group, options.names),
        roster_(deployment.roster),
        seed_(deployment.seed),
        harness_(Harness::find(deployment.roster)) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    if (const std::string problem = problem_with_names(deployment.roster, deployment.group, options.names);
        !problem.empty())
      diagnostics.error(written.find("names")->at, problem, "expected a distinct name for each node");

    const Value* program = written.find("program");
    const Location at = program ? program->at : written.at;
    if (options.program.empty() || options.program[0].empty())
      return diagnostics.error(at, "`program` is empty", "expected a file and its arguments, as in [./node, --flag]");

    const std::string& file = options.program[0];
    if (file.find('/') != std::string::npos && access(file.c_str(), X_OK) != 0)
      diagnostics.error(
          at, fmt::format("`{}` cannot be run", file),
          access(file.c_str(), F_OK) == 0 ? "it is not executable: try `chmod +x`" : "there is no such file");
    else if (std::error_code ignored;
             file.find('/') != std::string::npos && std::filesystem::is_directory(file, ignored))
      diagnostics.error(at, fmt::format("`{}` cannot be run", file), "it is a folder; expected an executable file");

    for (const std::string& variable : options.environment)
      if (variable.find('=') == std::string::npos || variable.front() == '=')
        diagnostics.error(written.find("environment")->at, fmt::format("`{}` is not a variable assignment", variable),
                          "expected NAME=value");
  }

  /// No trial run estimates the memory of programs, so a large group gets a note with a typical figure.
  static void derive(Options&, const Deployment& deployment, Derivation& derivation) {
    constexpr std::uint64_t kPythonProcessBytes = 5'000'000, kNotableBytes = 2'000'000'000;
    const std::uint32_t nodes = deployment.group.agents.count;
    const std::uint64_t bytes = nodes * kPythonProcessBytes;
    if (bytes < kNotableBytes) return;
    derivation.note(kProtocolGrowth, {},
                    fmt::format("starts {} processes, so the run can be very slow or exhaust the memory: with a small "
                                "Python program, they need about {:.0f} GB. Use fewer nodes, or write the protocol "
                                "with Conclave's Python or C++ API, whose agents share one process",
                                nodes, static_cast<double>(bytes) / 1e9),
                    {{"agents", nodes}, {"bytes", bytes}});
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input)) start(view);
    if (!record_) return;
    harness_->note_step(true_time(view));
    if (over_ || harness_->is_finished_with(view.self)) return;

    const auto* fired = std::get_if<TimerFired>(&input);
    if (std::holds_alternative<Start>(input) || std::holds_alternative<Restarted>(input)) {
      if (!program_) out.set_timer({kLaunch}, launch_delay(roster_, view.self, seed_));
      if (!program_ || handshake_) hold_clients(view, out);
    } else if (fired && fired->key.name == kLaunch) {
      launch(view, out);
    } else if (fired && fired->key.name == kHold) {
      renew_hold(view, out);
    } else if (const auto* message = std::get_if<Message>(&input)) {
      if (auto received = received_message(message->from, *message->body, roster_))
        waiting_.push_back(std::move(*received));
    }

    if (program_) run_until_idle(view, out);
  }

  static std::vector<TimerName> timer_names() {
    return {{kWakes, "program_sleep"}, {kLaunch, "launch"}, {kHold, "hold"}};
  }

 private:
  enum Timer : std::uint32_t { kWakes, kLaunch, kHold };

  /// A setup request that has not been answered.
  struct Handshake {
    std::string type;
    std::string client;
    Json id;
    Duration timeout;
    Duration waited{};      ///< the time that has passed while the node was running
    bool wrote = false;     ///< whether it has written any line since the request
    std::string mistake{};  ///< the flaw of a message that has the type of the reply
  };

  void start(const View& view) {
    harness_ = Harness::join(roster_, true_time(view));
    record_ = &harness_->objects().get<NodeRecord>(roster_.name(view.self));
    // As in Maelstrom, `init` comes from a client that sends nothing else.
    const Group* clients = roster_.find("c");
    setup_client_ = fmt::format("c{}", (clients ? clients->agents.count + 1 : 0) + view.peers.rank(view.self));
  }

  void launch(const View& view, Outbox& out) {
    const std::uint64_t earlier = record_->launches++;
    const Stream draws(seed_, "program");
    const bool simulated = options_.clock == ProgramClock::simulated && can_simulate_time();

    try {
      if (!record_->folder || options_.disk == ProgramDisk::lost) record_->folder = std::make_shared<ProgramFolder>();
      const ProgramCommand command{
          .words = options_.program,
          .environment = options_.environment,
          .memory_bytes = options_.memory.bytes,
          .seed = draws.child(roster_.random_key(view.self)).at(earlier),
          .process_number = draws.at(0) % 1'000'000 + earlier * roster_.size() + index(view.self),
          .busy_limit = options_.busy_limit,
          .folder = record_->folder};
      program_ = simulated ? start_virtual_program(command) : start_real_program(command);
    } catch (const MachineFault&) {
      throw;
    } catch (const UserError& error) {
      over_ = true;
      return fail_setup(view, error.what() + launch_hint(options_.program), {}, out);
    }

    if (!simulated) {
      ProgramInRealTime said;
      said.why = options_.clock == ProgramClock::machine ? "asked for" : "this machine does not let it be traced";
      out.emit(std::move(said));
    }

    Json everyone = Json::array();
    for (const AgentId peer : view.peers) everyone.push_back(names_.of(peer));
    run_program(view);
    const Json init{
        {"type", "init"}, {"msg_id", 1}, {"node_id", names_.of(view.self)}, {"node_ids", std::move(everyone)}};
    begin_handshake(view, setup_client_, init, out);
  }

  void run_program(const View& view) {
    program_->set_wall_offset(wall_time(view) - view.now);
    program_->run(view.now);
  }

  void hold_clients(const View& view, Outbox& out) {
    harness_->hold(view.self, true_time_at(view, view.now + 2 * kHoldRenewal));
    out.set_timer({kHold}, kHoldRenewal);
  }

  void renew_hold(const View& view, Outbox& out) {
    if (handshake_ && (handshake_->waited += kHoldRenewal) >= handshake_->timeout)
      return fail_setup(view,
                        fmt::format("it did not reply to `{0}` with `{0}_ok` within {1:g} s{2}", handshake_->type,
                                    seconds(handshake_->timeout), timeout_hint()),
                        program_->last_lines(), out);
    if (!program_ || handshake_) hold_clients(view, out);
  }

  /// The likely reason why the handshake got no reply, as a clause to append.
  std::string timeout_hint() const {
    if (!handshake_->mistake.empty()) return fmt::format("; its `{}_ok` {}", handshake_->type, handshake_->mistake);
    if (program_->has_unfinished_line()) return "; its last output has no newline: end each message with one";
    if (handshake_->wrote) return {};
    return "; nothing arrived on its standard output: if that is buffered, flush it after each message";
  }

  /// Explains why a message is not the reply to the handshake. Returns an empty text if it is.
  std::string reply_mismatch(const OutputLine& message) const {
    if (message.dest != handshake_->client)
      return fmt::format("has `dest` `{}`, expected `{}`, the request's `src`", message.dest, handshake_->client);
    const Json id = message.body.value("in_reply_to", Json());
    if (id == handshake_->id) return {};
    return fmt::format("has {}, expected {}, the request's `msg_id`",
                       id.is_null() ? "no `in_reply_to`" : "`in_reply_to` " + exact_json_line(id),
                       exact_json_line(handshake_->id));
  }

  void begin_handshake(const View& view, const std::string& client, const Json& request, Outbox& out) {
    const std::string type = type_of(request);
    handshake_ = {type, client, request.value("msg_id", Json()), type == "init" ? kInitTimeout : kTopologyTimeout};
    hold_clients(view, out);
    send_input(client, view, request);
  }

  void end_handshake(const View& view, Outbox& out) {
    handshake_.reset();
    harness_->release(view.self);
    out.cancel_timer({kHold});
  }

  void fail_setup(const View& view, std::string problem, std::string lines, Outbox& out) {
    out.emit(fault(std::move(problem), std::move(lines)));
    harness_->abort();
    end_handshake(view, out);
  }

  /// Takes a message that the program wrote during a handshake.
  void check_handshake(const View& view, const OutputLine& message, const std::string& line, Outbox& out) {
    const std::string request = handshake_->type, expected = request + "_ok";
    if (std::string mismatch = reply_mismatch(message); !mismatch.empty()) {
      if (type_of(message.body) == expected) handshake_->mistake = std::move(mismatch);
      return;
    }

    if (type_of(message.body) != expected)
      return fail_setup(view, fmt::format("its reply to `{}` is not `{}`", request, expected), line, out);
    if (request == "topology" && message.body.size() > 2 + message.body.count("msg_id"))
      return fail_setup(view, "its `topology_ok` has members other than `type`, `msg_id` and `in_reply_to`", line, out);

    end_handshake(view, out);
    if (request != "init" || record_->topology.is_null()) return;
    record_->topology["msg_id"] = 2;
    begin_handshake(view, setup_client_, record_->topology, out);
  }

  void send_input(const std::string& from, const View& view, const Json& body) {
    const Json line{{"id", inputs_sent_++}, {"src", from}, {"dest", names_.of(view.self)}, {"body", body}};
    program_->write_line(exact_json_line(line));
  }

  /// Passes the waiting messages to the program. Those of clients wait while it is being initialised.
  void deliver(const View& view, Outbox& out) {
    for (ReceivedMessage& message : std::exchange(waiting_, {})) {
      const bool from_client =
          roster_.group_of(message.src).protocol == ProtocolCatalog::built_in_name("maelstrom_client");
      if (from_client && handshake_ && handshake_->client == setup_client_) {
        waiting_.push_back(std::move(message));
      } else if (from_client && !handshake_ && type_of(message.body) == "topology" && roster_.truthful(message.src)) {
        record_->topology = message.body;
        begin_handshake(view, names_.of(message.src), message.body, out);
      } else {
        send_input(names_.of(message.src), view, message.body);
      }
    }
  }

  /// Runs the program until it is idle and has read every message that can be delivered.
  void run_until_idle(const View& view, Outbox& out) {
    deliver(view, out);
    for (bool more = true; more;) {
      const std::uint64_t sent_before = inputs_sent_;
      run_program(view);
      take_log(out);

      const std::vector<std::string> output = program_->take_output();
      over_ = program_->ended().has_value();
      if (handshake_ && !output.empty()) handshake_->wrote = true;
      const bool starting = handshake_ && handshake_->type == "init" && !handshake_->wrote;
      if (over_)
        out.emit(fault(*program_->ended() + (starting ? launch_hint(options_.program) : ""), program_->last_lines()));

      for (const std::string& line : output) handle_output(view, line, out);
      if (over_ && handshake_) harness_->abort();
      if (over_) return end_handshake(view, out);

      deliver(view, out);
      more = inputs_sent_ != sent_before;
    }

    const Time wakes = program_->wakes();
    if (wakes == kNever) return;
    const Duration wait = std::max(wakes - view.now, Duration(1));
    out.set_timer({kWakes}, std::min(wait, until_wall_step(view).value_or(wait)));
  }

  void take_log(Outbox& out) {
    std::vector<std::string> log = program_->take_log();
    if (const std::size_t lines = log.size(); lines > kLogLinesMax) {
      log.resize(kLogLinesMax);
      log.back() = fmt::format("conclave: {} more lines of this step are omitted", lines - kLogLinesMax + 1);
    }
    for (std::string& line : log) out.emit(note(std::move(line)));
  }

  /// Handles one line of the program's output, which becomes a message or a fault.
  void handle_output(const View& view, const std::string& line, Outbox& out) {
    const OutputLine message = parse_output_line(line);
    if (!message.problem.empty()) return refuse(message.problem, line, out);

    const std::optional<AgentId> src = names_.agent(message.src), to = names_.agent(message.dest);
    if (!src)
      return refuse(fmt::format("it wrote a message whose `src` is the unknown name `{}`", message.src), line, out);

    if (handshake_) check_handshake(view, message, line, out);
    if (message.dest == setup_client_) return;
    if (!to) return refuse(fmt::format("it wrote to `{}`, which is nobody", message.dest), line, out);
    out.send(*to, *src == view.self ? node_message(message.body) : forwarded_message(*src, message.body));
  }

  /// Reports each kind of problem only once, because a faulty program tends to repeat its mistake.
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

  const Options options_;
  const NodeNames names_;
  const Roster& roster_;
  const std::uint64_t seed_;
  std::shared_ptr<Harness> harness_;
  NodeRecord* record_ = nullptr;      ///< in the harness; null before Start
  std::shared_ptr<Program> program_;  ///< a copy of this agent would share it: a process cannot be copied
  std::string setup_client_;
  std::optional<Handshake> handshake_;
  std::vector<ReceivedMessage> waiting_;
  std::uint64_t inputs_sent_ = 0;
  bool over_ = false;
  std::set<std::string> refused_;
};

const bool registered =
    ProtocolCatalog::add<MaelstromNode>(
        {.name = "maelstrom",
         .family = "maelstrom",
         .summary = "runs an external program that speaks Maelstrom's JSON protocol on standard input and output",
         .uses_host = true,
         .traits = {.reads = "wall_clock, overlay if maelstrom_client.topology is overlay",
                    .external = true,
                    .idle_when_silent = false}}) &&
    declare_timers("maelstrom", MaelstromNode::timer_names());

}  // namespace
}  // namespace conclave
