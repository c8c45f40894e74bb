// Checks the isolation of transactions from their reads and writes alone, as Elle does (Kingsbury and Alvaro, VLDB
// 2020). No value is written twice to one key, so a value identifies its writer. A list that is only appended to also
// shows the order of its writers. A register shows an order only where a transaction has read it and then overwritten
// it.

#include <algorithm>
#include <set>

#include "checkers/violation.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/maelstrom/dependencies.hpp"
#include "observers/checkers/maelstrom/history.hpp"

namespace conclave {

template <>
struct Choices<Isolation> {
  static constexpr std::pair<Isolation, std::string_view> kNames[] = {
      {Isolation::read_uncommitted, "read-uncommitted"},
      {Isolation::read_committed, "read-committed"},
      {Isolation::snapshot_isolation, "snapshot-isolation"},
      {Isolation::serializable, "serializable"},
      {Isolation::strict_serializable, "strict-serializable"},
      {Isolation::monotonic_atomic_view, "monotonic-atomic-view"},
      {Isolation::read_atomic, "read-atomic"},
      {Isolation::cursor_stability, "cursor-stability"},
      {Isolation::consistent_view, "consistent-view"},
      {Isolation::repeatable_read, "repeatable-read"},
      {Isolation::strong_session_read_committed, "strong-session-read-committed"},
      {Isolation::strong_session_snapshot_isolation, "strong-session-snapshot-isolation"},
      {Isolation::strong_session_serializable, "strong-session-serializable"},
      {Isolation::strong_snapshot_isolation, "strong-snapshot-isolation"},
      {Isolation::strong_serializable, "strong-serializable"}};
};

namespace {

constexpr std::uint32_t kNobodyWrote = 0xffffffff;

/// The writes of one key, and their order as far as it is known.
struct TransactionKey {
  struct Write {
    std::uint32_t transaction = kNobodyWrote;
    bool last = true;  ///< whether it is that transaction's last write of the key
    std::size_t step = 0;
  };
  std::map<std::string, Write> writes{};  ///< The key is the written value.
  std::vector<std::string> order{};       ///< for a list, the longest value that was read
  std::uint32_t order_read_by = kNobodyWrote;
};

class Transactions final : public HistoryChecker {
 public:
  struct Options {
    Isolation isolation = Isolation::strict_serializable;
    static const ParamTable& params() {
      static const auto table = Params<Options>().add("isolation", &Options::isolation, "isolation level to check");
      return table;
    }
  };
  Transactions(const Options& options, const RunFacts&)
      : isolation_(options.isolation), rules_(rules_of(options.isolation)) {}

 protected:
  Verdict judge(const OperationHistory& operations) override {
    all_.clear();
    keys_.clear();
    edges_.clear();
    updaters_.clear();
    wrong_ = lost_update_ = {};

    std::size_t succeeded = 0, reading = 0, unknown = 0;
    const auto is_read = [](const Json& step) { return step[0] == "r"; };
    for (const HistoryOperation& operation : operations) {
      if (operation.function != "txn") continue;
      all_.push_back(&operation);
      succeeded += operation.ok();
      reading += operation.ok() && std::any_of(operation.answered.begin(), operation.answered.end(), is_read);
      unknown += operation.end == kInfo;
    }
    if (succeeded == 0) return unknown_verdict("no transaction succeeded");

    note_writes();
    for (std::uint32_t i = 0; i < all_.size(); i++)
      if (all_[i]->ok()) read_orders(i);
    for (std::uint32_t i = 0; i < all_.size() && !wrong_; i++)
      if (all_[i]->ok()) judge_reads(i);
    if (wrong_) return wrong_.verdict(std::nullopt);

    add_orders();
    if (rules_.order != IsolationRules::Order::none) add_process_order();
    const std::uint32_t nodes =
        rules_.order == IsolationRules::Order::real_time ? add_real_time() : static_cast<std::uint32_t>(all_.size());

    const DependencyCycle found = find_cycle(nodes, edges_, isolation_);
    if (!found.edges.empty()) return verdict(found);
    if (lost_update_ && rules_.forbids_lost_update) return lost_update_.verdict(std::nullopt);
    return with_cases({true, fmt::format("{}, {}", counted(succeeded, "transaction"), name(isolation_)), succeeded},
                      {.held = reading, .undecided = unknown});
  }

 private:
  static std::string_view name(Isolation isolation) {
    return Choices<Isolation>::kNames[static_cast<std::size_t>(isolation)].second;
  }
  static const Json& steps(const HistoryOperation& transaction) {
    return transaction.ok() ? transaction.answered : transaction.asked;
  }
  std::string text(std::uint32_t transaction) const {
    const HistoryOperation& told = *all_[transaction];
    return fmt::format("{} of process {} at {:.6f} s", exact_json_line(steps(told)), told.process, seconds(told.begun));
  }
  /// `writer` is the other transaction in the anomaly, if there is one.
  void fail(bool forbidden, std::string_view anomaly, std::string_view what, std::uint32_t reader,
            std::uint32_t writer = kNobodyWrote) {
    if (!forbidden) return;
    wrong_.note(fmt::format("{}: {}", anomaly, what),
                shown_by({writer == kNobodyWrote ? nullptr : all_[writer], all_[reader]}), "anomaly",
                {{"anomaly", anomaly}});
  }
  void depend(std::uint32_t from, std::uint32_t to, Dependency kind, std::string why) {
    if (from == to || from == kNobodyWrote || to == kNobodyWrote) return;
    const auto is_aborted = [this](std::uint32_t node) { return node < all_.size() && all_[node]->end == kFail; };
    if (!is_aborted(from) && !is_aborted(to)) edges_.push_back({from, to, kind, std::move(why)});
  }

  void note_writes() {
    for (std::uint32_t i = 0; i < all_.size(); i++) {
      std::map<std::string, std::string> latest;  // by key
      for (std::size_t place = 0; place < steps(*all_[i]).size(); place++) {
        const Json& step = steps(*all_[i])[place];
        if (step[0] == "r") continue;
        TransactionKey& key = keys_[exact_json_line(step[1])];
        const auto [before, fresh] = latest.try_emplace(exact_json_line(step[1]), exact_json_line(step[2]));
        if (!fresh) key.writes[before->second].last = false;
        before->second = exact_json_line(step[2]);
        key.writes[exact_json_line(step[2])] = {i, true, place};
      }
    }
  }

  /// Every read of a list must be the beginning of the longest one.
  void read_orders(std::uint32_t transaction) {
    for (const Json& step : all_[transaction]->answered) {
      if (step[0] != "r" || !step[2].is_array()) continue;
      std::vector<std::string> read;
      for (const Json& value : step[2]) read.push_back(exact_json_line(value));
      if (std::set<std::string>(read.begin(), read.end()).size() < read.size())
        fail(true, "duplicate elements", fmt::format("key {} in {}", exact_json_line(step[1]), text(transaction)),
             transaction);

      TransactionKey& about = keys_[exact_json_line(step[1])];
      std::vector<std::string>& order = about.order;
      if (!std::equal(order.begin(), order.begin() + static_cast<std::ptrdiff_t>(std::min(order.size(), read.size())),
                      read.begin()))
        fail(rules_.forbids_dirty_reads(), "incompatible orders",
             fmt::format("key {} was read as [{}] and in {}", exact_json_line(step[1]), join_text(order, ","),
                         text(transaction)),
             transaction, about.order_read_by);
      if (read.size() > order.size()) {
        order = std::move(read);
        about.order_read_by = transaction;
      }
    }
  }

  void judge_reads(std::uint32_t transaction) {
    std::map<std::string, Json> known;       // by key, the value that the next read must return
    std::map<std::string, Json> appended;    // by key, the end of that value, if nothing was read before
    std::map<std::string, Json> first_read;  // by key, if no write came before it
    std::set<std::string> written;
    for (std::size_t place = 0; place < all_[transaction]->answered.size(); place++) {
      const Json& step = all_[transaction]->answered[place];
      const std::string key = exact_json_line(step[1]);
      if (step[0] != "r" && written.insert(key).second && first_read.contains(key))
        note_update(transaction, key, first_read[key]);

      if (step[0] == "r") {
        const Json read = holds_nothing(key, step[2]) ? Json() : step[2];
        judge_own(transaction, key, read, known, appended);
        judge_read(transaction, place, key, read);
        if (!written.contains(key)) first_read.emplace(key, read);
        known[key] = read;
      } else if (step[0] == "append") {
        Json& list = known.contains(key) ? known[key] : appended[key];
        if (!list.is_array()) list = Json::array();
        list.push_back(step[2]);
      } else {
        if (known.contains(key)) overwrite(transaction, key, known[key], step[2]);
        known[key] = step[2];
      }
    }
  }

  /// Two transactions that update the same version lose one update, whichever comes first. No cycle shows that if the
  /// order of their writes is unknown.
  void note_update(std::uint32_t transaction, const std::string& key, const Json& version) {
    const std::string name = version.empty() ? "null" : exact_json_line(version);
    const auto [first, added] = updaters_.try_emplace({key, name}, transaction);
    if (added || lost_update_) return;
    lost_update_.note(
        fmt::format("lost update: two transactions read {} of key {} and then wrote it:\n      | {}\n      | {}", name,
                    key, text(first->second), text(transaction)),
        shown_by({all_[first->second], all_[transaction]}));
  }

  /// A register that was never written is null, or zero where a language has no null for numbers.
  bool holds_nothing(const std::string& key, const Json& read) {
    return read.is_null() || (read == 0 && !keys_[key].writes.contains("0"));
  }

  void judge_own(std::uint32_t transaction, const std::string& key, const Json& read,
                 const std::map<std::string, Json>& known, const std::map<std::string, Json>& appended) {
    const auto expected = known.find(key);
    const auto end = appended.find(key);
    const auto as_list = [](const Json& value) { return value.is_null() ? Json::array() : value; };  // none is empty
    const Json given = as_list(read);

    bool fits = expected == known.end() || given == as_list(expected->second);
    if (expected == known.end() && end != appended.end())
      fits = given.is_array() && given.size() >= end->second.size() &&
             std::equal(end->second.begin(), end->second.end(),
                        given.end() - static_cast<std::ptrdiff_t>(end->second.size()));

    if (!fits)
      fail(rules_.forbids_internal, "internal",
           fmt::format("the read of key {} contradicts the transaction itself: {}", key, text(transaction)),
           transaction);
  }

  /// Checks the writers of the values that were read, and adds the dependencies on the latest writer and on the next.
  void judge_read(std::uint32_t transaction, std::size_t step, const std::string& key, const Json& read) {
    const TransactionKey& about = keys_[key];
    const bool list = read.is_array();
    std::vector<std::string> values;
    if (list)
      for (const Json& value : read) values.push_back(exact_json_line(value));
    else if (!read.is_null())
      values.push_back(exact_json_line(read));

    for (const std::string& value : values) {
      const auto written = about.writes.find(value);
      if (written == about.writes.end())
        return fail(true, "a value from nowhere",
                    fmt::format("nobody wrote {} to key {}, read by {}", value, key, text(transaction)), transaction);
      if (written->second.transaction == transaction && written->second.step > step)
        fail(rules_.forbids_dirty_reads(), "future read",
             fmt::format("{} of key {} was read before the same transaction wrote it: {}", value, key,
                         text(transaction)),
             transaction);
      if (all_[written->second.transaction]->end == kFail)
        fail(rules_.forbids_dirty_reads(), "G1a",
             fmt::format("{} of key {} was written by a transaction that failed, and read by {}", value, key,
                         text(transaction)),
             transaction, written->second.transaction);
    }

    std::size_t others = values.size();  // the number of values up to the latest of another transaction
    while (others > 0 && about.writes.at(values[others - 1]).transaction == transaction) others--;
    if (others > 0) {
      const TransactionKey::Write& latest = about.writes.at(values[others - 1]);
      if (!latest.last)
        fail(rules_.forbids_dirty_reads(), "G1b",
             fmt::format("{} of key {} was soon overwritten by its own transaction, and read by {}", values[others - 1],
                         key, text(transaction)),
             transaction, latest.transaction);
      depend(latest.transaction, transaction, Dependency::wr,
             fmt::format("wrote {} to key {}, which was read by", values[others - 1], key));
    }

    follow(transaction, key, values, list);
  }

  /// Adds an rw edge from the reader to the writers of the values that it has not seen.
  void follow(std::uint32_t reader, const std::string& key, const std::vector<std::string>& read, bool list) {
    const TransactionKey& about = keys_[key];
    if (!read.empty() && !list) return;  // overwrite() finds the next writer of a register
    if (read.size() < about.order.size())
      return depend(reader,
                    about.writes.contains(about.order[read.size()])
                        ? about.writes.at(about.order[read.size()]).transaction
                        : kNobodyWrote,
                    Dependency::rw, fmt::format("read key {} without {}, written by", key, about.order[read.size()]));

    const std::set<std::string> seen(about.order.begin(), about.order.end());
    for (const auto& [value, write] : about.writes)
      if (!seen.contains(value) && all_[write.transaction]->ok())
        depend(reader, write.transaction, Dependency::rw,
               fmt::format("read key {} without {}, written by", key, value));
  }

  /// A register held `before` when the transaction wrote `after`.
  void overwrite(std::uint32_t transaction, const std::string& key, const Json& before, const Json& after) {
    const TransactionKey& about = keys_[key];
    const auto written = about.writes.find(exact_json_line(before));
    if (before.is_null() || written == about.writes.end()) return;
    depend(written->second.transaction, transaction, Dependency::ww,
           fmt::format("wrote {} to key {}, which was overwritten by", exact_json_line(before), key));
    overwritten_[{key, exact_json_line(before)}].push_back({transaction, exact_json_line(after)});
  }

  /// A committed append that no read shows comes after those that were read.
  void add_unread_appends(const std::string& name, const TransactionKey& key) {
    if (key.order.empty()) return;
    const std::set<std::string> seen(key.order.begin(), key.order.end());
    for (const auto& [value, write] : key.writes)
      if (!seen.contains(value) && all_[write.transaction]->ok())
        depend(key.writes.at(key.order.back()).transaction, write.transaction, Dependency::ww,
               fmt::format("appended {} to key {} before {} of", key.order.back(), name, value));
  }

  void add_process_order() {
    std::map<std::pair<AgentId, std::uint64_t>, std::uint32_t> latest;
    for (std::uint32_t i = 0; i < all_.size(); i++) {
      if (all_[i]->end == kFail) continue;
      const auto [before, first] = latest.try_emplace({all_[i]->client, all_[i]->process}, i);
      if (!first && all_[before->second]->ok())
        depend(before->second, i, Dependency::process, "was followed in its process by");
      before->second = i;
    }
  }

  void add_orders() {
    if (rules_.forbids_dirty_reads())  // otherwise reads may skip appends
      for (const auto& [name, key] : keys_) add_unread_appends(name, key);
    for (const auto& [name, key] : keys_)
      for (std::size_t i = 1; i < key.order.size(); i++)
        depend(key.writes.at(key.order[i - 1]).transaction, key.writes.at(key.order[i]).transaction, Dependency::ww,
               fmt::format("appended {} to key {}, followed by {} of", key.order[i - 1], name, key.order[i]));

    for (std::uint32_t i = 0; i < all_.size(); i++) {
      if (!all_[i]->ok()) continue;
      for (const Json& step : all_[i]->answered) {
        if (step[0] != "r" || step[2].is_structured()) continue;
        const auto next = overwritten_.find({exact_json_line(step[1]), exact_json_line(step[2])});
        if (next == overwritten_.end()) continue;
        for (const auto& [writer, value] : next->second)
          depend(i, writer, Dependency::rw,
                 fmt::format("read {} of key {}, overwritten with {} by", exact_json_line(step[2]),
                             exact_json_line(step[1]), value));
      }
    }
    overwritten_.clear();
  }

  /// Adds a chain of nodes, one for each end of a transaction. A transaction has an edge to its own node, and one from
  /// the latest node before its beginning. Returns the number of all nodes.
  std::uint32_t add_real_time() {
    const auto first = static_cast<std::uint32_t>(all_.size());
    std::vector<std::pair<Time, std::uint32_t>> ends;
    for (std::uint32_t i = 0; i < all_.size(); i++)
      if (all_[i]->ok()) ends.emplace_back(all_[i]->ended, i);
    std::sort(ends.begin(), ends.end());

    for (std::uint32_t i = 0; i < ends.size(); i++) {
      depend(ends[i].second, first + i, Dependency::rt, "ended before");
      if (i > 0) depend(first + i - 1, first + i, Dependency::rt, "");
    }

    for (std::uint32_t i = 0; i < all_.size(); i++) {
      const auto after = std::lower_bound(ends.begin(), ends.end(), std::pair(all_[i]->begun, 0u));
      if (after != ends.begin() && all_[i]->end != kFail)
        depend(first + static_cast<std::uint32_t>(after - ends.begin()) - 1, i, Dependency::rt, "");
    }
    return first + static_cast<std::uint32_t>(ends.size());
  }

  Verdict verdict(const DependencyCycle& found) const {
    Verdict out = violated(found.name + ":", {});
    out.kind = "anomaly";
    out.values = {{"anomaly", found.name}};
    for (const DependencyEdge& edge : found.edges) {
      if (edge.from >= all_.size()) continue;
      out.detail += fmt::format("\n      | {}\n      |   {}", text(edge.from), edge.why);
      const std::vector<EventPlace>& events = all_[edge.from]->events;
      out.subject.events.insert(out.subject.events.end(), events.begin(), events.end());
    }
    out.detail += "\n      | and so round to the first";
    return out;
  }

  const Isolation isolation_;
  const IsolationRules rules_;
  std::vector<const HistoryOperation*> all_;
  std::map<std::string, TransactionKey> keys_;
  std::vector<DependencyEdge> edges_;
  /// The transactions that have read each key and value, each with the value that it then wrote.
  std::map<std::pair<std::string, std::string>, std::vector<std::pair<std::uint32_t, std::string>>> overwritten_;
  /// The first transaction that read each version of a key and then wrote that key.
  std::map<std::pair<std::string, std::string>, std::uint32_t> updaters_;
  Violation wrong_;
  Violation lost_update_;
};

const bool registered = CheckerCatalog::add<Transactions>(
    {.name = "transactions",
     .family = "maelstrom",
     .summary = "transactions on lists or registers satisfy the given isolation level",
     .about = "A case is a transaction that reads, and has succeeded.",
     .traits = {.applies_if = "maelstrom_client.workload is txn-list-append|txn-rw-register or python is given",
                .checker = {.property = PropertyKind::safety},
                .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
