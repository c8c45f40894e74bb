// The client that tests programs. It runs its workload's operations one at a time, and emits the start and the end of
// each for the checkers.
//
//   all nodes initialised ──► topology ──► all nodes set up ──► operations for `time_limit` ── `calm` ──► final reads
//
// An operation ends as `ok` with its answer, as `fail` if it has not happened and will not, and as `info` if that is
// unknown. After `info` the client continues as a new process, as Jepsen's clients do (Kingsbury, jepsen.io).

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include "core/catalog.hpp"
#include "core/timer_names.hpp"
#include "protocols/maelstrom/topology.hpp"
#include "protocols/maelstrom/workload.hpp"
#include "words/maelstrom/events.hpp"
#include "words/maelstrom/messages.hpp"
#include "words/maelstrom/names.hpp"

namespace conclave {
namespace {

class MaelstromClient final : public Protocol {
 public:
  struct Options : WorkloadOptions {
    std::string workload;
    std::string nodes = "n";
    std::uint32_t first = 0;
    std::vector<std::string> names;
    std::optional<Duration> start;
    Factor rate = Factor::of(5);
    Duration time_limit = std::chrono::seconds(60);
    Duration timeout = std::chrono::seconds(5);
    Duration calm = std::chrono::seconds(10);
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .require("workload", &Options::workload, "Maelstrom workload: echo, unique-ids, broadcast, g-set, …")
              .add("nodes", &Options::nodes, "group of nodes under test; each client is bound to one of them")
              .add("first", &Options::first, "index in the first node's ID; must match `first` of that group")
              .add("names", &Options::names, "IDs of the nodes; must match `names` of that group")
              .add("start", &Options::start,
                   "earliest start of operations; if set, `time_limit` counts from their actual start, and otherwise "
                   "from 0")
              .add("rate", &Options::rate, "operations per second, in total over all clients of the group")
              .add("time_limit", &Options::time_limit, "period during which operations start")
              .add("timeout", &Options::timeout, "time to wait for a reply", {.least = Duration(1)})
              .add("calm", &Options::calm, "recovery time between the last operation and the final reads")
              .add("topology", &Options::topology,
                   "topology announced in the broadcast workload: grid, line, tree, tree2, tree3, tree4, total, or "
                   "overlay for the `overlay` of the nodes' group")
              .only_if("workload is broadcast")
              .add("keys", &Options::keys, "number of keys in use at once, for transactions and logs",
                   {.least = 1u, .most = 1000u})
              .only_if("workload is kafka|txn-list-append|txn-rw-register")
              .add("operations_most", &Options::operations_most, "maximum number of operations per transaction",
                   {.least = 1u, .most = 1000u})
              .only_if("workload is txn-list-append|txn-rw-register")
              .add("writes_per_key", &Options::writes_per_key,
                   "writes to a key or log before it is replaced by a new one", {.least = 1u})
              .only_if("workload is kafka|txn-list-append|txn-rw-register");
      return table;
    }
  };

  MaelstromClient(const Options& options, const Deployment& deployment)
      : options_(options), roster_(deployment.roster), nodes_(*deployment.roster.find(options.nodes)) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written, Diagnostics& found) {
    const auto at = [&written](const char* key) { return written.find(key) ? written.find(key)->at : written.at; };

    std::vector<std::string> known;
    for (const auto& [name, make] : workloads()) known.push_back(name);
    if (!workloads().contains(options.workload))
      found.error(at("workload"), fmt::format("unknown workload `{}`", options.workload),
                  suggestion(options.workload, known));

    const Group* nodes = deployment.roster.find(options.nodes);
    if (!nodes || nodes->agents.count == 0)
      found.error(at("nodes"), fmt::format("there is no group `{}`", options.nodes), "expected a group of programs");

    std::vector<std::string> topologies(std::begin(kTopologies), std::end(kTopologies));
    topologies.emplace_back("overlay");
    if (options.topology == "overlay" && nodes && !overlay_of(deployment.roster, nodes->agents.first))
      found.error(at("topology"), fmt::format("the group `{}` has no overlay", options.nodes),
                  "give it one in a scenario file, such as `overlay: { random_regular: { degree: 4 } }`");
    if (std::find(topologies.begin(), topologies.end(), options.topology) == topologies.end())
      found.error(at("topology"), fmt::format("unknown topology `{}`", options.topology),
                  suggestion(options.topology, topologies));

    if (const std::string problem = nodes ? problem_with_names(deployment.roster, *nodes, options.names) : "";
        !problem.empty())
      found.error(at("names"), problem, "expected a distinct name for each node");
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input)) return start(view, out);
    if (!harness_) return;

    harness_->note_step(view.now);
    match(
        input,
        [&](const Restarted&) {  // its timers are gone
          preparing_.clear();
          if (open_)
            end(view, kInfo, nullptr, "the client restarted", out);
          else
            next(view, out);
        },
        [&](const TimerFired& fired) {
          if (fired.key.name == kNext) {
            preparing_.clear();
            next(view, out);
          }
          if (fired.key.name == kTimeout && open_ && asked_ == fired.key.id)
            end(view, kInfo, nullptr, "no answer in time", out);
        },
        [&](const Message& message) {
          if (const auto reply = received_message(message.from, *message.body, roster_))
            on_reply(view, reply->body, out);
        });
  }

  static std::vector<TimerName> timer_names() { return {{kNext, "next_operation"}, {kTimeout, "timeout"}}; }

 private:
  enum Timer : std::uint32_t { kNext, kTimeout };
  enum class Phase { awaiting_init, awaiting_setup, operations, final_operations, finished };

  /// How long the other clients wait for a topology request that may have been lost.
  static constexpr Duration kPreparationHold = std::chrono::milliseconds(200);

  /// What the clients of a group share.
  struct GroupState {
    bool initialised = false;
    std::optional<Time> begun;
    std::shared_ptr<SharedObjects> generator = std::make_shared<SharedObjects>();
  };

  void start(const View& view, Outbox& out) {
    harness_ = Harness::join(roster_, view.now);
    harness_->add_clients(view.peers, nodes_.agents);
    group_ = &harness_->objects().get<GroupState>(roster_.group_of(view.self).name);

    place_ = {.client = view.peers.rank(view.self),
              .clients = view.peers.count,
              .nodes = {},
              .rate = options_.rate.value(),
              .options = options_,
              .shared = group_->generator};
    const NodeNames names(roster_, options_.first, nodes_, options_.names);
    for (const AgentId node : nodes_.agents) place_.nodes.push_back(names.of(node));
    if (options_.topology == "overlay")
      place_.overlay = overlay_topology(*overlay_of(roster_, nodes_.agents.first), nodes_.agents, place_.nodes);

    process_ = place_.client;
    node_ = own_node();
    workload_ = workloads().find(options_.workload)->second(place_);
    wait_for_setup(view, out);
  }

  std::uint32_t own_node() const { return place_.client % nodes_.agents.count; }

  static void wait_for_setup(const View& view, Outbox& out) {
    out.set_timer({kNext}, std::max<Duration>(std::chrono::milliseconds(1), view.now.time_since_epoch() / 32));
  }

  void next(const View& view, Outbox& out) {
    if (open_) return;
    switch (phase_) {
      case Phase::awaiting_init: return await_init(view, out);
      case Phase::awaiting_setup: return await_setup(view, out);
      case Phase::operations: return next_operation(view, out);
      case Phase::final_operations: return next_final_operation(view, out);
      case Phase::finished: return;
    }
  }

  /// Each node gets the preparation once, even if there are fewer clients than nodes.
  void await_init(const View& view, Outbox& out) {
    if (!group_->initialised && harness_->aborted()) return finish(view);
    group_->initialised = group_->initialised || !harness_->is_held(view.now);
    if (!group_->initialised) return wait_for_setup(view, out);

    phase_ = Phase::awaiting_setup;
    std::optional<Json> request = workload_->preparation();
    for (std::uint32_t node = place_.client; request && node < nodes_.agents.count; node += place_.clients) {
      (*request)["msg_id"] = ++asked_;
      preparing_.insert(asked_);
      out.send(nodes_.agents[node], node_message(*request));
    }

    if (preparing_.empty()) return wait_for_setup(view, out);
    harness_->hold(view.self, view.now + kPreparationHold);
    out.set_timer({kNext}, options_.timeout);
  }

  void await_setup(const View& view, Outbox& out) {
    if (!group_->begun) {
      if (harness_->aborted()) return finish(view);
      if (harness_->is_held(view.now)) return wait_for_setup(view, out);
      group_->begun = std::max(view.now, Time(options_.start.value_or(Duration::zero())));
    }

    phase_ = Phase::operations;
    end_ = (options_.start ? *group_->begun : kStartOfRun) + options_.time_limit;
    due_ = options_.rate.millionths == 0 ? end_ : std::max(view.now, *group_->begun) + gap(view);
    schedule(view, out);
  }

  /// Draws the time to the next operation, uniformly between zero and twice the mean.
  Duration gap(const View& view) const {
    const double mean_ns = std::min(1e9 * place_.clients / options_.rate.value(), 1e15);
    return Duration(static_cast<std::int64_t>(view.random.below(static_cast<std::uint64_t>(2 * mean_ns) + 1)));
  }

  void schedule(const View& view, Outbox& out) const {
    const Duration wait =
        phase_ == Phase::operations ? std::min(due_, end_) - view.now : workload_->final_pause(view.random);
    out.set_timer({kNext}, std::max(wait, Duration::zero()));
  }

  void next_operation(const View& view, Outbox& out) {
    if (view.now < std::min(due_, end_)) return schedule(view, out);
    if (view.now < end_) {
      due_ += gap(view);
      return begin(view, workload_->next(view.random, view.now), out);
    }

    if (!workload_->has_final_operations()) return finish(view);
    phase_ = Phase::final_operations;
    next_final_operation(view, out);
  }

  void next_final_operation(const View& view, Outbox& out) {
    if (view.now < end_ + options_.calm) return out.set_timer({kNext}, end_ + options_.calm - view.now);

    // The clients divide the nodes among them, as for the preparation.
    if (final_ && final_->visits_every_node && node_ + place_.clients < nodes_.agents.count) {
      node_ += place_.clients;
    } else {
      node_ = own_node();
      final_ = workload_->last(view.now);
    }

    if (final_)
      begin(view, *final_, out);
    else
      finish(view);
  }

  void finish(const View& view) {
    phase_ = Phase::finished;
    harness_->finish(view.self);
  }

  void begin(const View& view, NodeOperation operation, Outbox& out) {
    if (operation.new_process) process_ += place_.clients;

    OperationBegun begun;
    begun.process = process_;
    begun.function = operation.function;
    begun.value = JsonText(operation.value);
    begun.final = phase_ == Phase::final_operations;
    out.emit(std::move(begun));

    open_ = operation;
    if (operation.request.is_null())
      end(view, kOk, operation.value, {}, out);
    else
      ask(std::move(operation.request), out);
  }

  void ask(Json request, Outbox& out) {
    request["msg_id"] = ++asked_;
    out.send(nodes_.agents[node_], node_message(request));
    out.set_timer({.name = kTimeout, .id = asked_}, options_.timeout);
  }

  /// A reply counts from any sender.
  void on_reply(const View& view, const Json& answer, Outbox& out) {
    const Json id = answer.value("in_reply_to", Json());
    if (!id.is_number_integer()) return;

    if (preparing_.erase(id.get<std::uint64_t>()) > 0 && preparing_.empty()) {
      harness_->release(view.self);
      return wait_for_setup(view, out);
    }

    if (!open_ || id != asked_) return;  // the reply is too late
    if (type_of(answer) == "error") {
      const Json code = answer.value("code", Json());
      const bool definite = code.is_number_integer() && code == code.get<int>() && is_definite(code.get<int>());
      return end(view, definite && !open_->always_indefinite ? kFail : kInfo, nullptr,
                 fmt::format("error {}: {}", exact_json_line(code), exact_json_line(answer.value("text", Json("")))),
                 out);
    }

    AnswerMeaning meaning = workload_->answered(*open_, answer);
    std::visit(Overload{[&](OperationResult& result) { end(view, kOk, result.value, {}, out); },
                        [&](FurtherRequest& further) {
                          out.cancel_timer({.name = kTimeout, .id = asked_});
                          ask(further.request, out);
                        },
                        [&](BadAnswer& bad) { end(view, kInfo, nullptr, "bad answer: " + bad.problem, out); }},
               meaning);
  }

  void end(const View& view, std::string_view how, const Json& value, std::string problem, Outbox& out) {
    out.cancel_timer({.name = kTimeout, .id = asked_});
    const NodeOperation operation = std::move(*open_);
    open_.reset();
    if (how != kOk) workload_->gave_up(operation);
    if (how == kInfo && operation.harmless) how = kFail;

    OperationEnded ended;
    ended.process = process_;
    ended.function = operation.function;
    ended.end = how;
    ended.value = JsonText(how == kOk ? value : operation.value);
    ended.problem = std::move(problem);
    out.emit(std::move(ended));

    if (how == kInfo) {
      process_ += place_.clients;
      workload_->process_ended();
    }
    schedule(view, out);
  }

  const Options options_;
  const Roster& roster_;
  const Group& nodes_;
  std::shared_ptr<Harness> harness_;  ///< null before Start
  GroupState* group_ = nullptr;       ///< owned by the harness
  WorkloadPlace place_;
  std::shared_ptr<Workload> workload_;
  Phase phase_ = Phase::awaiting_init;
  std::set<std::uint64_t> preparing_;  ///< unanswered preparation requests
  std::uint64_t process_ = 0;
  std::uint64_t asked_ = 0;  ///< number of the latest message
  std::uint32_t node_ = 0;   ///< The rank of the node that gets the requests.
  std::optional<NodeOperation> open_;
  std::optional<NodeOperation> final_;  ///< The latest final operation.
  Time due_;                            ///< when the next operation starts, if the client is free then
  Time end_;                            ///< the end of the period in which operations start
};

const bool registered =
    ProtocolCatalog::add<MaelstromClient>(
        {.name = "maelstrom_client",
         .family = "maelstrom",
         .summary = "runs a Maelstrom workload against programs and records the result of each operation",
         .uses_host = true,
         .traits = {.reads = "nothing",
                    .client = true,
                    .true_time = true,
                    .serves = "operations",
                    .idle_when_silent = true,
                    .known_peers = true,
                    .finite_work = true}}) &&
    declare_timers("maelstrom_client", MaelstromClient::timer_names());

}  // namespace
}  // namespace conclave
