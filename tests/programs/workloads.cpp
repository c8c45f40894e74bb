// A node for every Maelstrom workload: `conclave_workloads WORKLOAD [wrong]`. It is correct under partitions. With
// `wrong` it has one subtle defect, which is described where it is introduced. It starts in a millisecond, so tests can
// run many seeds.

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <iostream>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

namespace {

using Json = nlohmann::json;
using Clock = std::chrono::steady_clock;
using Milliseconds = std::chrono::milliseconds;
using Handler = std::function<void(const Json& message, const Json& body)>;

bool wrong = false;
std::string self;
std::vector<std::string> nodes;
std::multimap<Clock::time_point, std::function<void()>> timers;
std::map<std::int64_t, std::function<void(const Json&)>> continuations;
std::int64_t last_id = 0;

void send(const std::string& src, const std::string& dest, const Json& body) {
  std::cout << Json{{"src", src}, {"dest", dest}, {"body", body}}.dump() << '\n';
}

void reply(const Json& request, Json body = Json::object()) {
  if (!body.contains("type")) body["type"] = request["body"]["type"].get<std::string>() + "_ok";
  body["in_reply_to"] = request["body"]["msg_id"];
  send(self, request["src"], body);
}

Json error(int code) {
  return {{"type", "error"}, {"code", code}};
}

void call(const std::string& dest, Json body, std::function<void(const Json&)> then) {
  body["msg_id"] = ++last_id;
  continuations[last_id] = std::move(then);
  send(self, dest, body);
}

void gossip(const Json& state) {
  for (const std::string& node : nodes)
    if (node != self) send(self, node, {{"type", "gossip"}, {"state", state}});
}

void gossip_periodically(const std::function<Json()>& state) {
  timers.emplace(Clock::now() + Milliseconds(3000), [state] { gossip(state()), gossip_periodically(state); });
}

/// Passes the request to the first node, which answers the client. False on that node.
bool forward(const Json& message) {
  if (self != nodes.front()) send(message["src"], nodes.front(), message["body"]);
  return self != nodes.front();
}

/// Wrong: the key of the reply cache is truncated.
void echo(const Json& message, const Json& body) {
  static std::map<std::string, std::string> cache;
  const std::string text = body["echo"];
  reply(message, {{"echo", cache.try_emplace(wrong ? text.substr(0, 13) : text, text).first->second}});
}

/// Wrong: there is no counter for the IDs of one millisecond.
void unique_ids(const Json& message, const Json&) {
  const auto now = std::chrono::duration_cast<Milliseconds>(Clock::now().time_since_epoch());
  reply(message, {{"id", {self, now.count(), wrong ? 0 : ++last_id}}});
}

/// Wrong: the periodic repair contains only the four largest elements.
Handler set_node(const std::string& element, const std::string& all) {
  static std::set<std::int64_t> seen;
  gossip_periodically([] {
    const auto count = static_cast<std::ptrdiff_t>(wrong ? std::min<std::size_t>(seen.size(), 4) : seen.size());
    return Json(std::vector(std::prev(seen.end(), count), seen.end()));
  });
  return [element, all](const Json& message, const Json& body) {
    if (body["type"] == "gossip") return seen.merge(body["state"].get<std::set<std::int64_t>>());
    if (body["type"] == "read") return reply(message, {{all, seen}});
    seen.insert(body[element].get<std::int64_t>());
    gossip(Json::array({body[element]}));
    reply(message);
  };
}

/// Keeps the sum in seq-kv. Wrong: it is stored with a write instead of a compare-and-set.
void update_sum(const Json& message, const Json& body) {
  call("seq-kv", {{"type", "read"}, {"key", "sum"}}, [message, body](const Json& read) {
    const int sum = read.value("value", 0), next = sum + body.value("delta", 0);
    Json store{{"type", "cas"}, {"key", "sum"}, {"from", sum}, {"to", next}, {"create_if_not_exists", true}};
    if (wrong && next != sum) store = {{"type", "write"}, {"key", "sum"}, {"value", next}};
    call("seq-kv", store, [message, body, sum](const Json& stored) {
      if (stored["type"] == "error") return update_sum(message, body);
      body["type"] == "read" ? reply(message, {{"value", sum}}) : reply(message);
    });
  });
}

/// A `cas` that changes nothing can succeed in an old state. Writing a new value first moves this node to the latest
/// one.
void grow_only_counter(const Json& message, const Json& body) {
  if (body["type"] != "read") return update_sum(message, body);
  call("seq-kv", {{"type", "write"}, {"key", self}, {"value", ++last_id}},
       [message, body](const Json&) { update_sum(message, body); });
}

/// Each node gossips its own sum with a version. Wrong: the merge keeps the larger sum, as for a grow-only counter.
Handler counter_node() {
  static std::map<std::string, std::pair<int, int>> sums;
  gossip_periodically([] { return Json(sums[self]); });
  return [](const Json& message, const Json& body) {
    if (body["type"] == "gossip") {
      const auto theirs = body["state"].get<std::pair<int, int>>();
      auto& ours = sums[message["src"]];
      if (wrong ? theirs.second > ours.second : theirs.first > ours.first) ours = theirs;
    } else if (body["type"] == "add") {
      sums[self] = {sums[self].first + 1, sums[self].second + body["delta"].get<int>()};
      gossip(sums[self]), reply(message);
    } else {
      int total = 0;
      for (const auto& [node, sum] : sums) total += sum.second;
      reply(message, {{"value", total}});
    }
  };
}

/// The first node holds the data. Wrong: the others answer reads from their copy.
void key_value(const Json& message, const Json& body) {
  static Json store = Json::object();
  if (body["type"] == "gossip") return void(store = body["state"]);
  if (!(wrong && body["type"] == "read") && forward(message)) return;
  const std::string key = body["key"].dump();
  if (body["type"] != "write" && !store.contains(key)) return reply(message, error(20));
  if (body["type"] == "read") return reply(message, {{"value", store[key]}});
  if (body["type"] == "cas" && store[key] != body["from"]) return reply(message, error(22));
  store[key] = body[body["type"] == "cas" ? "to" : "value"];
  gossip(store), reply(message);
}

/// The first node runs a transaction on a snapshot and commits it 20 ms later, unless a key has changed. Lists are
/// strictly serializable, and registers have snapshot isolation. Wrong: lists do not validate their reads, which
/// allows write skew, and registers do not validate the keys that they have read before writing them.
void transaction(const Json& message, bool lists) {
  static std::map<std::int64_t, Json> store;
  if (forward(message)) return;
  Json steps = message["body"]["txn"];
  std::map<std::int64_t, Json> read, written, validated;
  for (Json& step : steps) {
    const std::int64_t key = step[1];
    if (step[0] == "r") {
      step[2] = read[key] = written.contains(key) ? written[key] : store[key];
      if (lists && !wrong) validated[key] = store[key];
      continue;
    }
    if (lists || !wrong || !read.contains(key)) validated[key] = store[key];
    Json& value = written.try_emplace(key, store[key]).first->second;
    lists ? value.push_back(step[2]) : void(value = step[2]);
  }
  timers.emplace(Clock::now() + Milliseconds(20), [message, steps, written, validated] {
    for (const auto& [key, value] : validated)
      if (store[key] != value) return reply(message, error(30));
    for (const auto& [key, value] : written) store[key] = value;
    reply(message, {{"txn", steps}});
  });
}

/// The first node holds the logs, and polls return pages. Wrong: every page but the first starts one message late.
void kafka(const Json& message, const Json& body) {
  static std::map<std::string, std::vector<Json>> logs;
  static Json committed = Json::object();
  constexpr std::size_t kPage = 4;
  if (forward(message)) return;
  if (body["type"] == "send") {
    std::vector<Json>& log = logs[body["key"]];
    log.push_back(body["msg"]);
    return reply(message, {{"offset", log.size() - 1}});
  }
  if (body["type"] == "commit_offsets") return committed.update(body["offsets"]), reply(message);
  if (body["type"] != "poll") return reply(message, {{"offsets", committed}});
  Json pages = Json::object();
  for (const auto& [key, offset] : body["offsets"].items()) {
    const std::size_t first = offset.get<std::size_t>() + (wrong && offset != 0 ? 1 : 0);
    for (std::size_t at = first; at < std::min(first + kPage, logs[key].size()); at++)
      pages[key].push_back({at, logs[key][at]});
  }
  reply(message, {{"msgs", pages}});
}

Handler handler_of(const std::string& workload) {
  if (workload == "echo") return echo;
  if (workload == "unique-ids") return unique_ids;
  if (workload == "broadcast") return set_node("message", "messages");
  if (workload == "g-set") return set_node("element", "value");
  if (workload == "g-counter") return grow_only_counter;
  if (workload == "pn-counter") return counter_node();
  if (workload == "lin-kv") return key_value;
  if (workload == "kafka") return kafka;
  return [lists = workload == "txn-list-append"](const Json& message, const Json&) { transaction(message, lists); };
}

void receive(const Json& message, const Handler& handle) {
  const Json& body = message["body"];
  if (body.contains("in_reply_to"))
    return continuations.extract(body["in_reply_to"].get<std::int64_t>()).mapped()(body);
  if (body["type"] == "init") self = body["node_id"], nodes = body["node_ids"].get<std::vector<std::string>>();
  body["type"] == "init" || body["type"] == "topology" ? reply(message) : handle(message, body);
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 2) return 2;
  std::ios::sync_with_stdio(false);
  wrong = argc > 2;
  const Handler handle = handler_of(argv[1]);
  for (std::string unread;;) {
    while (!timers.empty() && timers.begin()->first <= Clock::now()) timers.extract(timers.begin()).mapped()();
    std::cout.flush();
    if (!timers.empty()) {
      const auto wait = std::chrono::ceil<Milliseconds>(timers.begin()->first - Clock::now());
      pollfd input{STDIN_FILENO, POLLIN, 0};
      if (poll(&input, 1, std::max(1, static_cast<int>(wait.count()))) == 0) continue;
    }
    char chunk[4096];
    const ssize_t got = read(STDIN_FILENO, chunk, sizeof chunk);
    if (got <= 0) return 0;
    unread.append(chunk, static_cast<std::size_t>(got));
    for (std::size_t end; (end = unread.find('\n')) != std::string::npos; unread.erase(0, end + 1))
      receive(Json::parse(unread.substr(0, end)), handle);
  }
}
