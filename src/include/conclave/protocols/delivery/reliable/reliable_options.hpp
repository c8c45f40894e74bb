// The options of `at_least_once` and `exactly_once`, and the defaults that follow from the deployment.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "core/backoff.hpp"
#include "core/derivation.hpp"
#include "core/setting_scope.hpp"
#include "words/delivery/policies.hpp"

namespace conclave {

enum class RetryTimer { fixed, adaptive };
template <>
struct Choices<RetryTimer> {
  static constexpr std::pair<RetryTimer, std::string_view> kNames[] = {{RetryTimer::fixed, "fixed"},
                                                                       {RetryTimer::adaptive, "adaptive"}};
};

/// The limit of options that count messages: ten times the largest runs, so that a typo is rejected before it exhausts
/// memory.
inline constexpr std::uint32_t kMessagesMax = 100'000'000;

struct ReliableOptions : Backoff {
  ReliableOptions() { cap = std::chrono::seconds(10); }
  RetryTimer timer = RetryTimer::adaptive;
  Duration timeout = std::chrono::milliseconds(200);
  Duration least = std::chrono::milliseconds(1);
  std::uint32_t attempts = 100;
  std::optional<Duration> deadline;
  std::optional<Factor> budget;
  bool congestion_control = true;
  std::uint32_t window = 65'536;  ///< By default only `window_bytes` is a limit, because it follows the network.
  ByteCount window_bytes{1u << 20};
  std::uint32_t buffer = 65'536;
  std::uint32_t credit = 65'536;
  std::uint32_t remember = 1024;
  std::uint32_t evidence = 8;
  bool confirm = false;
  bool durable = false;
  AcknowledgeAt acknowledge = AcknowledgeAt::after_sync;
  RecordAt record = RecordAt::with_step;

  /// True if only its own timer retransmits an unacknowledged message.
  bool follows_schedule() const { return timer == RetryTimer::fixed && !congestion_control; }
};

/// The traits of the reliable layers, which differ only in whether they deliver duplicates.
constexpr Traits reliable_traits(bool delivers_duplicates) {
  return {.reads = "nothing",
          .stack = {.role = StackRole::reliability, .envelope = "numbered", .per_hop = true},
          .idle_when_silent = true,
          .known_peers = true,
          .delivery = {.retransmissions = Retransmissions::reported, .delivers_duplicates = delivers_duplicates}};
}

/// A `timeout` without `timer` selects the fixed timer.
inline bool has_adaptive_timer(const SettingScope& scope) {
  return scope.is_written("timer") ? scope.holds("timer is adaptive") : !scope.is_written("timeout");
}

/// The options that say when a message is sent again. Each sender may have its own.
template <class Options>
Params<Options> retry_schedule_params() {
  return Params<Options>()
      .add("timer", &Options::timer,
           "fixed: always start from `timeout`; adaptive: measure round trips (RFC 6298) and use `timeout` until the "
           "sender's first measurement. If not given: fixed if `timeout` is given, otherwise adaptive")
      .derived()
      .may_differ()
      .add("timeout", &Options::timeout,
           "wait for an acknowledgement before the first retransmission. The default follows the network and the load, "
           "and the run's `scenario.yaml` records it. If it is given, `timer` is `fixed` by default. Together with "
           "`factor`, `cap`, `jitter`, `attempts` or `deadline` it states a schedule, which no default alters: jitter, "
           "congestion control and fast retransmission are then off unless they are given",
           {.least = Duration(1)})
      .derived()
      .may_differ()
      .add("least", &Options::least,
           "minimum of the adaptive timer. If neither this nor `timer` is given, it is raised to 200 ms, or to twice "
           "the round trip behind 4 workload messages if that is longer",
           {.least = Duration(1)})
      .derived()
      .may_differ()
      .only_if("the timer is adaptive", has_adaptive_timer)
      .add("factor", &Options::factor,
           "backoff: each further wait is longer by this factor. If neither this nor `timeout` is given, it is 4 if a "
           "receiver needs more than 4 times `timeout` for one message of each of its senders",
           {.least = Factor::of(1)})
      .derived()
      .may_differ()
      .add("cap", &Options::cap,
           "maximum wait, before jitter. If not given, it is raised to a given `timeout` or `least`, or to 4 times a "
           "derived `timeout` and 8 times what a receiver needs for one message of each of its senders",
           {.least = Duration(1)})
      .derived()
      .may_differ()
      .add("jitter", &Options::jitter,
           "random part of a wait; it shortens the waits of a fixed timer, but never undercuts a measured timeout")
      .derived()
      .may_differ()
      .add("attempts", &Options::attempts,
           "a message is given up after this many unacknowledged attempts; timeouts while it is suspended behind a "
           "probe count as attempts until the receiver answers",
           {.least = 1, .most = 1'000'000'000})
      .derived()
      .may_differ();
}

/// The options that both layers have.
template <class Options>
Params<Options> reliable_params() {
  return retry_schedule_params<Options>()
      .add("deadline", &Options::deadline, "a message expires this long after it was submitted; never if not given",
           {.least = Duration(1)})
      .add("budget", &Options::budget,
           "retransmissions allowed per submitted message, plus 10 in total; a message that would exceed this is given "
           "up; unlimited if not given")
      .add("congestion_control", &Options::congestion_control,
           "true: timers start when a message has left the link, `window_bytes` applies, and a silent receiver gets "
           "only "
           "probes; false: every message is retransmitted on its own timer, which can cause a retry storm")
      .derived()
      .may_differ()
      .template add_switch<true, false>("pace", &Options::congestion_control, "the same as `congestion_control`")
      .add("window", &Options::window, "maximum number of messages in flight to one receiver; further ones wait",
           {.least = 1, .most = 65'536})
      .add("window_bytes", &Options::window_bytes,
           "further messages to a receiver wait while this many bytes are in flight to it. If not given, it is raised "
           "to twice the bandwidth-delay product plus 4 workload messages",
           {.least = ByteCount{1}})
      .derived()
      .only_if("congestion_control is true")
      .add("buffer", &Options::buffer,
           "maximum number of unacknowledged messages for one receiver; further ones are given up. If not given, it "
           "is raised to hold all that the workloads offer",
           {.least = 1, .most = kMessagesMax})
      .derived()
      .add("credit", &Options::credit,
           "messages in flight that this agent allows each of its senders, from their first message on",
           {.least = 1, .most = kMessagesMax})
      .add("remember", &Options::remember, "number of finished messages whose state can still be queried",
           {.most = kMessagesMax})
      .add("confirm", &Options::confirm, "notify the sender of each delivery, not only of messages that are given up")
      .add("durable", &Options::durable,
           "keep the outbox, the inbox and the positions of `fifo`, `per_key` or `dag` on the group's `disk`, and "
           "resume from them after a restart")
      .add("acknowledge", &Options::acknowledge,
           "when a message is acknowledged, relative to the sync of its receipt. With before_sync, a power failure "
           "can lose it")
      .only_if("durable is true")
      .add("record", &Options::record,
           "when a delivery is recorded, relative to the application's step. with_step: in one transaction; "
           "before_step: a restart can lose the message; after_step: a power failure can repeat it")
      .only_if("durable is true");
}

/// Rejects given options that contradict each other.
void check_reliable_options(const ReliableOptions& options, const Value& written, Diagnostics& diagnostics);

/// Applies the rules in the descriptions above, and warns about given values that cannot work.
void derive_reliable_options(ReliableOptions& options, const Deployment& deployment, Derivation& derivation);

/// The number of messages that may be in flight to a receiver before its first acknowledgement. This is the `credit` of
/// the receiver's group, which a connection handshake would announce. If that is unknown, the sender assumes its own.
class InitialCredit {
 public:
  InitialCredit(std::string_view layer, const ReliableOptions& own, const Deployment& deployment);
  std::uint32_t of(AgentId receiver) const;

 private:
  std::uint32_t own_;
  std::vector<std::pair<AgentRange, std::uint32_t>> others_;  ///< The groups whose credit differs.
};

}  // namespace conclave
