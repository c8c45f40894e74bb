// Checks replicated logs, after jepsen/tests/kafka.clj: each offset has one message, all clients see one order, no
// message is lost, and no consumer skips a message or goes back. Offsets may have holes.

#include <algorithm>
#include <set>

#include "checkers/violation.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/maelstrom/history.hpp"

namespace conclave {
namespace {

class Logs final : public HistoryChecker {
 public:
  Logs(const NoOptions&, const RunFacts&) {}

 protected:
  struct Log {
    std::map<std::int64_t, std::string> messages{};  ///< The key is the message's offset.
    std::map<std::string, std::int64_t> offsets{};   ///< The key is the message.
    std::map<std::string, const HistoryOperation*> sends{};
    std::map<std::string, const HistoryOperation*> reads{};  ///< the first read of each message
    std::int64_t furthest = -1;                              ///< the highest offset that was read
    const HistoryOperation* furthest_by = nullptr;

    const HistoryOperation* send(const std::string& message) const {
      const auto found = sends.find(message);
      return found == sends.end() ? nullptr : found->second;
    }
  };

  Verdict judge(const OperationHistory& operations) override {
    logs_.clear();
    wrong_ = {};
    std::size_t sent = 0, polls = 0;
    for (const HistoryOperation& operation : operations)
      if (operation.function == "send")
        logs_[name(operation.asked[0])].sends[exact_json_line(operation.asked[1])] = &operation;

    for (const HistoryOperation& operation : operations) {
      if (!operation.ok()) continue;
      if (operation.function == "send") {
        place(operation, name(operation.answered[0]), operation.answered[2].get<std::int64_t>(),
              exact_json_line(operation.answered[1]));
        sent++;
      } else if (operation.function == "poll") {
        read(operation);
        last_poll_ = &operation;
        polls++;
      }
    }

    if (!wrong_) follow(operations);
    if (!wrong_) look_for_lost();

    if (wrong_) return wrong_.verdict(std::nullopt);
    if (sent == 0 || polls == 0) return unknown_verdict("nothing was sent, or nothing read");
    return {true, fmt::format("{} in {}, all read in order", counted(sent, "message"), counted(logs_.size(), "log")),
            sent};
  }

 private:
  struct Place {
    std::int64_t offset = 0;
    const HistoryOperation* by = nullptr;
  };
  /// The latest position of each process in each log.
  using Followed = std::map<std::pair<std::uint64_t, std::string>, Place>;

  static std::string name(const Json& key) { return key.is_string() ? key.get<std::string>() : exact_json_line(key); }
  void fail(std::string_view anomaly, std::string_view what, std::initializer_list<const HistoryOperation*> shown) {
    wrong_.note(fmt::format("{}: {}", anomaly, what), shown_by(shown), "anomaly", {{"anomaly", anomaly}});
  }

  void place(const HistoryOperation& by, const std::string& key, std::int64_t offset, const std::string& message) {
    Log& log = logs_[key];
    if (const auto [there, fresh] = log.messages.try_emplace(offset, message); !fresh && there->second != message)
      fail("inconsistent offsets",
           fmt::format("log {} has {} and {} at offset {}", key, there->second, message, offset),
           {log.send(there->second), &by});
    if (const auto [there, fresh] = log.offsets.try_emplace(message, offset); !fresh && there->second != offset)
      fail("duplicate", fmt::format("log {} has {} at offsets {} and {}", key, message, there->second, offset),
           {log.send(message), &by});
  }

  void read(const HistoryOperation& poll) {
    for (const auto& [key, messages] : poll.answered.items()) {
      Log& log = logs_[key];
      for (const Json& each : messages) {
        const std::string message = exact_json_line(each[1]);
        place(poll, key, each[0].get<std::int64_t>(), message);
        log.reads.emplace(message, &poll);
        if (each[0].get<std::int64_t>() > log.furthest) {
          log.furthest = each[0].get<std::int64_t>();
          log.furthest_by = &poll;
        }

        const HistoryOperation* send = log.send(message);
        if (!send)
          fail("a message from nowhere", fmt::format("nobody sent {} to log {}", message, key), {&poll});
        else if (send->end == kFail)
          fail("G1a", fmt::format("log {} has {}, whose sending failed", key, message), {send, &poll});
        else if (send->begun > poll.ended)
          fail("future read", fmt::format("log {} had {} before it was sent", key, message), {&poll, send});
      }
    }
  }

  /// Within a poll, and from one poll of a process to its next, offsets must rise and must skip no known message.
  void follow(const OperationHistory& operations) {
    Followed read, sent;
    for (const HistoryOperation& operation : operations) {
      if (!operation.ok()) continue;
      if (operation.function == "assign") {
        forget(operation, read);
      } else if (operation.function == "poll") {
        for (const auto& [key, messages] : operation.answered.items())
          for (const Json& each : messages) {
            const auto offset = each[0].get<std::int64_t>();
            const auto [before, fresh] = read.try_emplace({operation.process, key});
            if (!fresh) judge_step(operation, key, before->second, offset);
            before->second = {offset, &operation};
          }
      } else if (operation.function == "send") {
        const auto offset = operation.answered[2].get<std::int64_t>();
        const std::string key = name(operation.answered[0]);
        const auto [before, fresh] = sent.try_emplace({operation.process, key});
        if (!fresh && offset <= before->second.offset)
          fail("nonmonotonic send",
               fmt::format("process {} sent to log {} at offset {} and then at {}", operation.process, key,
                           before->second.offset, offset),
               {before->second.by, &operation});
        before->second = {offset, &operation};
      }
    }
  }

  static void forget(const HistoryOperation& assign, Followed& read) {
    std::set<std::string> kept;
    if (!assign.final)  // the final polls start from the beginning
      for (const Json& key : assign.answered) kept.insert(name(key));

    auto entry = read.lower_bound({assign.process, {}});
    while (entry != read.end() && entry->first.first == assign.process)
      entry = kept.contains(entry->first.second) ? std::next(entry) : read.erase(entry);
  }

  void judge_step(const HistoryOperation& poll, const std::string& key, const Place& before, std::int64_t to) {
    const std::int64_t from = before.offset;
    const std::string who = fmt::format("process {} at {:.6f} s read log {}", poll.process, seconds(poll.begun), key);
    if (to <= from)
      return fail("nonmonotonic poll", fmt::format("{} at offset {} and then at {}", who, from, to),
                  {before.by, &poll});

    const Log& log = logs_[key];
    const std::map<std::int64_t, std::string>& messages = log.messages;
    if (const auto next = messages.upper_bound(from); next != messages.end() && next->first < to)
      fail("poll skip",
           fmt::format("{} at offset {} and then at {}, without {} at offset {}", who, from, to, next->second,
                       next->first),
           {log.send(next->second), before.by, &poll});
  }

  void look_for_lost() {
    for (const auto& [key, log] : logs_)
      for (const auto& [offset, message] : log.messages) {
        const HistoryOperation* send = log.send(message);
        if (log.reads.contains(message) || !send) continue;
        const std::string what = fmt::format("{} was sent to log {} at {:.6f} s and is at offset {}", message, key,
                                             seconds(send->begun), offset);
        if (offset < log.furthest)
          fail("lost write", fmt::format("{}; others read up to offset {}, nobody read it", what, log.furthest),
               {send, log.furthest_by});
        else
          fail("unseen", fmt::format("{}, and nobody read it until the end", what), {send, last_poll_});
      }
  }

  std::map<std::string, Log> logs_;
  const HistoryOperation* last_poll_ = nullptr;
  Violation wrong_;
};

const bool registered =
    CheckerCatalog::add<Logs>({.name = "logs",
                               .family = "maelstrom",
                               .summary = "each log has one order and loses no message, and consumers skip none",
                               .about = "A case is a message that was sent, if some poll succeeded.",
                               .traits = {.applies_if = "maelstrom_client.workload is kafka or python is given",
                                          .checker = {.property = PropertyKind::safety},
                                          .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
