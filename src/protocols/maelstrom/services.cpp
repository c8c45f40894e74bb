// Services that programs may use, as Maelstrom offers them: key-value stores of three strengths, and a source of
// timestamps. A store answers read, write and cas (compare and set).
//
//   linearizable      one state, and every request sees the latest
//   sequential        each client sees the states in order, but perhaps late: a request that changes nothing may be
//                     answered from one of the last states that is not older than what this client has seen
//   last_write_wins   two replicas, either of which answers; of two writes the one with the higher time stays
//
// The sequential store keeps its last 32 states. A request that would change the chosen one applies to the latest.

#include <deque>
#include <map>
#include <set>

#include "core/catalog.hpp"
#include "words/maelstrom/messages.hpp"

namespace conclave {
namespace {

enum class Consistency { linearizable, sequential, last_write_wins };

}  // namespace

template <>
struct Choices<Consistency> {
  static constexpr std::pair<Consistency, std::string_view> kNames[] = {
      {Consistency::linearizable, "linearizable"},
      {Consistency::sequential, "sequential"},
      {Consistency::last_write_wins, "last_write_wins"}};
};

namespace {

/// The answer to a request, and the value that the request writes to its key, if any.
struct Change {
  Json answer;
  std::optional<Json> written;
};

/// `now` is the key's current value, or null if there is no such key.
Change apply(const Json& request, const Json* now, bool may_create) {
  const std::string type = type_of(request);
  if (type == "read") {
    if (!now) return {error_to(request, NodeError::key_does_not_exist, "key does not exist"), {}};
    return {reply_to(request, "read_ok", {{"value", *now}}), {}};
  }
  if (type == "write") return {reply_to(request, "write_ok"), request.value("value", Json())};
  if (type != "cas") return {error_to(request, NodeError::not_supported, "expected read, write or cas"), {}};

  if (!now && may_create && request.value("create_if_not_exists", Json()) == true)
    return {reply_to(request, "cas_ok"), request.value("to", Json())};
  if (!now) return {error_to(request, NodeError::key_does_not_exist, "key does not exist"), {}};
  const Json expected = request.value("from", Json());
  if (*now != expected)
    return {error_to(request, NodeError::precondition_failed,
                     "expected " + exact_json_line(expected) + ", but had " + exact_json_line(*now)),
            {}};
  return {reply_to(request, "cas_ok"), request.value("to", Json())};
}

class KeyValueService final : public Protocol {
 public:
  struct Options {
    Consistency consistency = Consistency::linearizable;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>().add("consistency", &Options::consistency, "consistency model of the store");
      return table;
    }
  };
  KeyValueService(const Options& options, const Deployment&) : consistency_(options.consistency) {}

  void step(const View& view, const Input& input, Outbox& out) override {
    match(input, [&](const Message& message) {
      const std::optional<ReceivedMessage> request = received_message(message.from, *message.body, view.roster);
      if (!request) return;
      out.send(request->src, node_message(consistency_ == Consistency::last_write_wins
                                              ? answer_from_replica(view, request->body)
                                              : answer_from_history(view, request->src, request->body)));
    });
  }

 private:
  /// States that a sequential store remembers, the latest included.
  static constexpr std::uint64_t kStatesKept = 32;

  struct Written {
    std::uint64_t state;  ///< the first state that has this value
    Json value;
  };

  Json answer_from_history(const View& view, AgentId client, const Json& request) {
    const std::string key = exact_json_line(request.value("key", Json()));
    std::deque<Written>& values = values_[key];
    if (consistency_ == Consistency::sequential) {
      std::uint64_t& seen = seen_[client];
      const std::uint64_t oldest = std::max(seen, state_ < kStatesKept ? 0 : state_ - kStatesKept + 1);
      const std::uint64_t tried = oldest + view.random.below(state_ - oldest + 1);
      const Json* old = value_in(values, tried);
      const Change change = apply(request, old, true);
      // An operation that leaves the old state as it is can be ordered there, even if it is a write or a cas.
      if (!change.written || (old && *old == *change.written)) {
        seen = tried;
        return change.answer;
      }
    }

    Change change = apply(request, value_in(values, state_), true);
    if (change.written) {
      values.push_back({++state_, std::move(*change.written)});
      while (values.size() > 1 && values[1].state + kStatesKept <= state_) values.pop_front();
    }
    seen_[client] = state_;  // also if a cas fails here: the client has observed this state
    return change.answer;
  }

  static const Json* value_in(const std::deque<Written>& values, std::uint64_t state) {
    const Json* found = nullptr;
    for (const Written& each : values)
      if (each.state <= state) found = &each.value;
    return found;
  }

  struct Stamped {
    std::uint64_t time = 0;
    Json value;
  };
  struct Replica {
    std::uint64_t time = 0;
    std::map<std::string, Stamped> values;
  };

  Json answer_from_replica(const View& view, const Json& request) {
    const std::uint64_t source = view.random.below(2);
    merge(replicas_[source], replicas_[1 - source]);

    Replica& replica = replicas_[view.random.below(2)];
    const std::string key = exact_json_line(request.value("key", Json()));
    const auto found = replica.values.find(key);
    Change change = apply(request, found == replica.values.end() ? nullptr : &found->second.value, false);
    if (change.written) {
      replica.values[key] = {++replica.time, std::move(*change.written)};
      differing_.insert(key);
    }
    return change.answer;
  }

  /// Only keys that were written since they were last merged can differ.
  void merge(const Replica& from, Replica& to) {
    to.time = std::max(to.time, from.time);
    for (auto key = differing_.begin(); key != differing_.end();) {
      const auto theirs = from.values.find(*key);
      const auto ours = to.values.find(*key);
      const bool newer =
          theirs != from.values.end() && (ours == to.values.end() || theirs->second.time > ours->second.time);
      if (newer) to.values[*key] = theirs->second;
      key = newer ? differing_.erase(key) : std::next(key);
    }
  }

  const Consistency consistency_;
  std::uint64_t state_ = 0;  ///< number of the latest state; each write makes one
  std::map<std::string, std::deque<Written>> values_;
  std::map<AgentId, std::uint64_t> seen_;  ///< the latest state that each client knows of
  Replica replicas_[2];
  std::set<std::string> differing_;
};

class TimestampService final : public Protocol {
 public:
  void step(const View& view, const Input& input, Outbox& out) override {
    match(input, [&](const Message& message) {
      const std::optional<ReceivedMessage> request = received_message(message.from, *message.body, view.roster);
      if (!request) return;
      const Json& body = request->body;
      out.send(request->src,
               node_message(type_of(body) == "ts" ? reply_to(body, "ts_ok", {{"ts", next_++}})
                                                  : error_to(body, NodeError::not_supported, "expected ts")));
    });
  }

 private:
  std::uint64_t next_ = 0;
};

const bool registered = ProtocolCatalog::add<KeyValueService>(
                            {.name = "maelstrom_kv",
                             .family = "maelstrom",
                             .summary = "key-value service for programs: lin-kv, seq-kv or lww-kv",
                             .traits = {.reads = "nothing", .idle_when_silent = true, .known_peers = true}}) &&
                        ProtocolCatalog::add<TimestampService>(
                            {.name = "maelstrom_tso",
                             .family = "maelstrom",
                             .summary = "timestamp oracle for programs: lin-tso",
                             .traits = {.reads = "nothing", .idle_when_silent = true, .known_peers = true}});

}  // namespace
}  // namespace conclave
