// Whether transactions kept the isolation that was promised, found from what they read and wrote alone, as Elle does
// (Kingsbury and Alvaro, VLDB 2020). No value is written twice to one key, so a value tells its writer; a list that is
// only appended to tells the order of the writers as well, and of registers only what a transaction has read and then
// overwritten.

#include <algorithm>
#include <set>

#include "checkers/maelstrom/dependencies.hpp"
#include "checkers/maelstrom/history.hpp"
#include "checkers/violation.hpp"
#include "core/json.hpp"

namespace conclave {

template <>
struct Choices<Isolation> {
  static constexpr std::pair<Isolation, std::string_view> kNames[] = {
      {Isolation::read_uncommitted, "read-uncommitted"},
      {Isolation::read_committed, "read-committed"},
      {Isolation::snapshot_isolation, "snapshot-isolation"},
      {Isolation::serializable, "serializable"},
      {Isolation::strict_serializable, "strict-serializable"}};
};

namespace {

constexpr std::uint32_t kNobodyWrote = 0xffffffff;

/// What is known of one key.
struct TransactionKey {
  struct Write {
    std::uint32_t transaction = kNobodyWrote;
    bool last = true;  ///< of that transaction
  };
  std::map<std::string, Write> writes{};  ///< by value
  std::vector<std::string> order{};       ///< of a list: the longest that was read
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
  Transactions(const Options& options, const RunFacts&) : isolation_(options.isolation) {}

 protected:
  Verdict judge(const std::vector<HistoryOperation>& operations) override {
    all_.clear(), keys_.clear(), edges_.clear(), wrong_ = {};
    std::size_t succeeded = 0;
    for (const HistoryOperation& operation : operations) {
      if (operation.function != "txn") continue;
      all_.push_back(&operation);
      succeeded += operation.ok();
    }
    if (succeeded == 0) return unknown_verdict("no transaction succeeded");
    note_writes();
    for (std::uint32_t i = 0; i < all_.size(); i++)
      if (all_[i]->ok()) read_orders(i);
    for (std::uint32_t i = 0; i < all_.size() && !wrong_; i++)
      if (all_[i]->ok()) judge_reads(i);
    if (wrong_) return wrong_.verdict(std::nullopt);
    add_orders();
    const std::uint32_t nodes =
        isolation_ == Isolation::strict_serializable ? add_real_time() : static_cast<std::uint32_t>(all_.size());
    const DependencyCycle found = find_cycle(nodes, edges_, isolation_);
    if (!found.edges.empty()) return verdict(found);
    return {true, fmt::format("{} transactions, {}", succeeded, name(isolation_))};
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
    return fmt::format("{} of process {} at {:.6f} s", json_line(steps(told)), told.process, seconds(told.begun));
  }
  /// `writer` is who wrote what was read, where that is a part of it.
  void fail(Isolation forbidden_by, std::string_view anomaly, std::string_view what, std::uint32_t reader,
            std::uint32_t writer = kNobodyWrote) {
    if (forbidden_by > isolation_) return;
    wrong_.note(fmt::format("{}: {}", anomaly, what),
                shown_by({writer == kNobodyWrote ? nullptr : all_[writer], all_[reader]}));
  }
  void depend(std::uint32_t from, std::uint32_t to, Dependency kind, std::string why) {
    if (from != to && from != kNobodyWrote && to != kNobodyWrote) edges_.push_back({from, to, kind, std::move(why)});
  }

  void note_writes() {
    for (std::uint32_t i = 0; i < all_.size(); i++) {
      std::map<std::string, std::string> latest;  // by key
      for (const Json& step : steps(*all_[i])) {
        if (step[0] == "r") continue;
        TransactionKey& key = keys_[json_line(step[1])];
        const auto [before, fresh] = latest.try_emplace(json_line(step[1]), json_line(step[2]));
        if (!fresh) key.writes[before->second].last = false;
        before->second = json_line(step[2]);
        key.writes[json_line(step[2])] = {i, true};
      }
    }
  }

  /// Every read of a list must be the beginning of the longest one.
  void read_orders(std::uint32_t transaction) {
    for (const Json& step : all_[transaction]->answered) {
      if (step[0] != "r" || !step[2].is_array()) continue;
      std::vector<std::string> read;
      for (const Json& value : step[2]) read.push_back(json_line(value));
      if (std::set<std::string>(read.begin(), read.end()).size() < read.size())
        fail(Isolation::read_uncommitted, "duplicate elements",
             fmt::format("key {} in {}", json_line(step[1]), text(transaction)), transaction);
      std::vector<std::string>& order = keys_[json_line(step[1])].order;
      if (!std::equal(order.begin(), order.begin() + static_cast<std::ptrdiff_t>(std::min(order.size(), read.size())),
                      read.begin()))
        fail(Isolation::read_committed, "incompatible orders",
             fmt::format("key {} was read as [{}] and in {}", json_line(step[1]), fmt::join(order, ","),
                         text(transaction)),
             transaction);
      if (read.size() > order.size()) order = std::move(read);
    }
  }

  void judge_reads(std::uint32_t transaction) {
    std::map<std::string, Json> known;     // by key: what the next read must give
    std::map<std::string, Json> appended;  // likewise, its end, where nothing was read before
    for (const Json& step : all_[transaction]->answered) {
      const std::string key = json_line(step[1]);
      if (step[0] == "r") {
        const Json read = holds_nothing(key, step[2]) ? Json() : step[2];
        judge_own(transaction, key, read, known, appended);
        judge_read(transaction, key, read);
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
      fail(Isolation::snapshot_isolation, "internal",
           fmt::format("the read of key {} contradicts the transaction itself: {}", key, text(transaction)),
           transaction);
  }

  /// What the writer of the latest value that was read tells, and who wrote the next.
  void judge_read(std::uint32_t transaction, const std::string& key, const Json& read) {
    const TransactionKey& about = keys_[key];
    const bool list = read.is_array();
    std::vector<std::string> values;
    if (list)
      for (const Json& value : read) values.push_back(json_line(value));
    else if (!read.is_null())
      values.push_back(json_line(read));
    for (const std::string& value : values) {
      const auto written = about.writes.find(value);
      if (written == about.writes.end())
        return fail(Isolation::read_uncommitted, "a value from nowhere",
                    fmt::format("nobody wrote {} to key {}, read by {}", value, key, text(transaction)), transaction);
      if (all_[written->second.transaction]->end == kFail)
        return fail(Isolation::read_committed, "G1a",
                    fmt::format("{} of key {} was written by a transaction that failed, and read by {}", value, key,
                                text(transaction)),
                    transaction, written->second.transaction);
    }
    std::size_t others = values.size();  // up to the latest of another transaction
    while (others > 0 && about.writes.at(values[others - 1]).transaction == transaction) others--;
    if (others > 0) {
      const TransactionKey::Write& latest = about.writes.at(values[others - 1]);
      if (!latest.last)
        fail(Isolation::read_committed, "G1b",
             fmt::format("{} of key {} was soon overwritten by its own transaction, and read by {}", values[others - 1],
                         key, text(transaction)),
             transaction, latest.transaction);
      depend(latest.transaction, transaction, Dependency::wr,
             fmt::format("wrote {} to key {}, which was read by", values[others - 1], key));
    }
    follow(transaction, key, values, list);
  }

  /// Whoever wrote what was not read yet comes after the reader.
  void follow(std::uint32_t reader, const std::string& key, const std::vector<std::string>& read, bool list) {
    const TransactionKey& about = keys_[key];
    if (!read.empty() && !list) return;  // of a register: overwrite() knows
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
    const auto written = about.writes.find(json_line(before));
    if (before.is_null() || written == about.writes.end()) return;
    depend(written->second.transaction, transaction, Dependency::ww,
           fmt::format("wrote {} to key {}, which was overwritten by", json_line(before), key));
    overwritten_[{key, json_line(before)}].push_back({transaction, json_line(after)});
  }

  void add_orders() {
    for (const auto& [name, key] : keys_)
      for (std::size_t i = 1; i < key.order.size(); i++)
        depend(key.writes.at(key.order[i - 1]).transaction, key.writes.at(key.order[i]).transaction, Dependency::ww,
               fmt::format("appended {} to key {}, followed by {} of", key.order[i - 1], name, key.order[i]));
    for (std::uint32_t i = 0; i < all_.size(); i++) {
      if (!all_[i]->ok()) continue;
      for (const Json& step : all_[i]->answered) {
        if (step[0] != "r" || step[2].is_structured()) continue;
        const auto next = overwritten_.find({json_line(step[1]), json_line(step[2])});
        if (next == overwritten_.end()) continue;
        for (const auto& [writer, value] : next->second)
          depend(
              i, writer, Dependency::rw,
              fmt::format("read {} of key {}, overwritten with {} by", json_line(step[2]), json_line(step[1]), value));
      }
    }
    overwritten_.clear();
  }

  /// A chain of moments, one for each end: a transaction leads to its own, and the latest one before its beginning to
  /// it.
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
  std::vector<const HistoryOperation*> all_;
  std::map<std::string, TransactionKey> keys_;
  std::vector<DependencyEdge> edges_;
  /// By key and value: who has read it and then written what.
  std::map<std::pair<std::string, std::string>, std::vector<std::pair<std::uint32_t, std::string>>> overwritten_;
  Violation wrong_;
};

const bool registered = CheckerCatalog::add<Transactions>(
    {.name = "transactions",
     .family = "maelstrom",
     .summary = "transactions on lists or registers satisfy the given isolation level"});

}  // namespace
}  // namespace conclave
