// Client of programs: does what its workload says, one operation at a time, and tells the checkers what it asked and
// how it ended.
//
//   start ── topology… ──► operations until `time_limit` ── `calm` ──► last reads
//
// An operation ends `ok` with its answer, `fail` when it has not happened and will not, and `info` when nobody knows.
// Then its process is over, and the client goes on as another one, as Jepsen's clients do (Kingsbury, jepsen.io).

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "core/catalog.hpp"
#include "core/json.hpp"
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
              .add("rate", &Options::rate, "operations per second, in total over all clients of the group")
              .add("time_limit", &Options::time_limit, "period during which operations start")
              .add("timeout", &Options::timeout, "time to wait for a reply", {.least = Duration(1)})
              .add("calm", &Options::calm, "recovery time between the last operation and the final reads")
              .add("topology", &Options::topology,
                   "topology announced in the broadcast workload: grid, line, tree2, tree3, tree4 or total")
              .add("keys", &Options::keys, "number of keys in use at once, for transactions and logs",
                   {.least = 1u, .most = 1000u})
              .add("operations_most", &Options::operations_most, "maximum number of operations per transaction",
                   {.least = 1u, .most = 1000u})
              .add("writes_per_key", &Options::writes_per_key,
                   "transactional writes to a key before it is replaced by a new one", {.least = 1u});
      return table;
    }
  };

  MaelstromClient(const Options& options, const Deployment& deployment) : options_(options) {
    const Group* nodes = deployment.roster.find(options.nodes);
    const NodeNames names(deployment.roster, options.first);
    place_ = {.client = deployment.group.agents.rank(deployment.self),
              .clients = deployment.group.agents.count,
              .nodes = {},
              .rate = options.rate.value(),
              .options = options};
    for (const AgentId node : nodes->agents) place_.nodes.push_back(names.of(node));
    node_ = nodes->agents[place_.client % nodes->agents.count];
    process_ = place_.client;
    workload_ = workloads().find(options.workload)->second(place_);
  }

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
    const std::vector<std::string> topologies(std::begin(kTopologies), std::end(kTopologies));
    if (std::find(topologies.begin(), topologies.end(), options.topology) == topologies.end())
      found.error(at("topology"), fmt::format("unknown topology `{}`", options.topology),
                  suggestion(options.topology, topologies));
    if (options.rate.millionths == 0) found.error(at("rate"), "the rate is zero", "expected more than 0");
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Start&) { start(view, out); },
        [&](const TimerFired& fired) {
          if (fired.key.name == kNext) next(view, out);
          if (fired.key.name == kTimeout && open_ && asked_ == fired.key.id)
            end(view, kInfo, nullptr, "no answer in time", out);
        },
        [&](const Message& message) {
          const auto* said = message.body->as<NodeMessage>();
          if (said && message.from == node_) hear(view, said->body.parse(), out);
        });
  }

 private:
  enum Timer : std::uint32_t { kNext, kTimeout };

  void start(const View& view, Outbox& out) {
    due_ = view.now + gap(view);
    if (const std::optional<Json> first = workload_->preparation()) {
      open_ = NodeOperation{.function = "", .value = nullptr, .request = *first};
      return ask(*first, out);
    }
    out.set_timer({kNext}, due_ - view.now);
  }

  /// Evenly drawn between nothing and twice the mean.
  Duration gap(const View& view) const {
    const double mean_ns = std::min(1e9 * place_.clients / options_.rate.value(), 1e15);
    return Duration(static_cast<std::int64_t>(view.random.below(static_cast<std::uint64_t>(2 * mean_ns) + 1)));
  }

  void next(const View& view, Outbox& out) {
    if (open_) return;
    const Time end = Time(options_.time_limit);
    if (view.now < end) {
      due_ += gap(view);
      return begin(workload_->next(view.random, view.now), false, out);
    }
    if (view.now < end + options_.calm) return out.set_timer({kNext}, end + options_.calm - view.now);
    if (std::optional<NodeOperation> last = workload_->last(view.now)) begin(std::move(*last), true, out);
  }

  void begin(NodeOperation operation, bool final, Outbox& out) {
    OperationBegun begun;
    begun.process = process_;
    begun.function = operation.function;
    begun.value = JsonText(operation.value);
    begun.final = final;
    out.emit(std::move(begun));
    const Json request = operation.request;
    open_ = std::move(operation);
    ask(request, out);
  }

  void ask(Json request, Outbox& out) {
    request["msg_id"] = ++asked_;
    out.send(node_, node_message(request));
    out.set_timer({.name = kTimeout, .id = asked_}, options_.timeout);
  }

  void hear(const View& view, const Json& answer, Outbox& out) {
    if (!open_ || !answer.is_object() || answer.value("in_reply_to", Json()) != asked_) return;  // or too late
    if (type_of(answer) == "error") {
      const Json code = answer.value("code", Json());
      const bool definite = code.is_number_integer() && is_definite(code.get<int>());
      return end(view, definite ? kFail : kInfo, nullptr,
                 fmt::format("error {}: {}", json_line(code), json_line(answer.value("text", Json("")))), out);
    }
    if (open_->function.empty()) return end(view, kOk, nullptr, {}, out);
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
    if (!operation.function.empty()) {  // the preparation is nobody's operation
      if (how == kInfo && operation.harmless) how = kFail;
      OperationEnded ended;
      ended.process = process_;
      ended.function = operation.function;
      ended.end = how;
      ended.value = JsonText(how == kOk ? value : operation.value);
      ended.problem = std::move(problem);
      out.emit(std::move(ended));
      if (how == kInfo) process_ += place_.clients;
    }
    out.set_timer({kNext}, std::max(due_ - view.now, Duration::zero()));
  }

  const Options options_;
  WorkloadPlace place_;
  AgentId node_{};
  std::shared_ptr<Workload> workload_;
  std::uint64_t process_ = 0;
  std::uint64_t asked_ = 0;  ///< number of the latest message
  std::optional<NodeOperation> open_;
  Time due_;  ///< of the next operation, if it is free then
};

const bool registered = ProtocolCatalog::add<MaelstromClient>(
    {.name = "maelstrom_client",
     .family = "maelstrom",
     .summary = "runs a Maelstrom workload against programs and records the result of each operation"});

}  // namespace
}  // namespace conclave
