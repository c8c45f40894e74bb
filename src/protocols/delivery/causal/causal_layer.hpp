// The state of the layer `causal`. causal.cpp describes the protocol.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/catalog.hpp"
#include "core/timer_names.hpp"
#include "protocols/delivery/causal/causal_messages.hpp"
#include "protocols/delivery/causal/causal_options.hpp"
#include "protocols/delivery/causal/causal_unicasts.hpp"
#include "protocols/delivery/detail/inner_order.hpp"
#include "protocols/delivery/flat_table.hpp"
#include "protocols/delivery/gone_numbers.hpp"
#include "protocols/delivery/reports.hpp"
#include "protocols/delivery/turns.hpp"

namespace conclave {

class CausalLayer final : public Layer {
 public:
  using Options = CausalOptions;
  CausalLayer(const Options& options, const Deployment& deployment);
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    options.derive(deployment, derivation);
  }

  static std::vector<TimerName> timer_names() {
    return {{kDeclare, "again"}, {kAsk, "again"}, {kPatience, "patience"}};
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override;
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override;
  void on_timer(const View& view, TimerKey key, Outbox& out) override;

 private:
  enum Timer : std::uint32_t { kDeclare, kAsk, kPatience };

  struct Waiting {
    RecordPtr envelope;
    Time since;
    std::uint64_t arrival = 0;  ///< the message's position in the order of arrival
    std::uint64_t ticket = 0;
    Time truly_since{};  ///< the value of `since` in true time, for the trace
  };
  /// The buffered messages of one stream. Only the first can be delivered next.
  struct Queue {
    std::map<std::uint64_t, Waiting> messages;  ///< the key is the message's number; the map is never empty
    std::optional<CausalNeed> missing;          ///< the dependency that blocks the first message
  };
  using Queues = std::map<CausalStream, Queue>;
  static AgentId sender(const CausalStream& stream) { return std::get<2>(stream); }

  static bool is_unicast(const CausalStream& stream) { return std::get<1>(stream) == 1; }

  /// A delivered message whose permit has not arrived.
  struct AwaitedPermit {
    AgentId from;
    RecordPtr envelope;
    Time since;
  };
  /// A message of the inner protocol that has not left yet.
  struct Unsent {
    Send send;
    std::uint64_t permits = 0;  ///< the message waits until `permits_ended_` reaches this number
  };
  struct OwedPermit {
    std::uint64_t serial = 0;
    Recipients to;
  };

  // causal.cpp
  void on_message(const View& view, AgentId from, const RecordPtr& message, Outbox& out);
  CausalPlace place_of(const View& view, const CausalHeader& header, const CausalStream& stream) const;
  void on_envelope(const View& view, AgentId from, const RecordPtr& envelope, Outbox& out);
  void hand_over(const View& view, const CausalStream& stream, std::uint64_t number, const RecordPtr& envelope,
                 Outbox& out);
  void drain(const View& view, const CausalStream& progressed, Outbox& out);
  void drain_all(const View& view, Outbox& out);
  void hand_over_ready(const View& view, Outbox& out);
  static std::uint64_t arrival(const Queues::value_type& queue);
  Waiting take_first(const View& view, Queues::iterator queue, Outbox& out);
  Queues::iterator judge(const View& view, Queues::iterator queue, Outbox& out);
  void wake(const View& view, const CausalStream& progressed, Outbox& out);

  // causal_sending.cpp
  bool may_leave(const Unsent& unsent) const;
  void give_up(const View& view, const Send& send, Outbox& out);
  void transmit(const View& view, const Send& send, Outbox& out);
  void transmit_plain(const View& view, const Send& send, Outbox& out);
  void transmit_unicasts(const View& view, const Send& send, Outbox& out);
  void transmit_compact(const Recipients& to, std::uint64_t number, std::uint64_t serial, const RecordPtr& body,
                        Outbox& out);
  void learn_unicasts(const View& view, const CausalStream& stream, const RecordPtr& envelope, Outbox& out);
  void learn_overdue(const View& view, const CausalCounts& counts);
  void on_permit(const View& view, AgentId from, const CausalPermit& permit, Outbox& out);
  RecordPtr permit(const View& view) const;
  void expire_awaited(const View& view);
  void send_permits(const View& view, Outbox& out);
  void release(const View& view, Outbox& out);

  // causal_recovery.cpp
  void begin(const View& view, Outbox& out);
  void on_gone(const View& view, const CausalStream& stream, const CausalGone& gone, Outbox& out);
  void pass_over(const CausalStream& stream, Outbox& out);
  static void declare_gone(AgentId to, const CausalStream& stream, std::uint64_t first, std::uint64_t below,
                           Outbox& out);
  bool has_undeclared() const { return !undeclared_.empty() || !unannounced_.empty() || !unpermitted_.empty(); }
  void declare_later(Outbox& out);
  void declare_again(const View& view, Outbox& out);
  void on_own(const View& view, const Message& message, Outbox& out);
  void on_notice(const View& view, const DeliveryNotice& notice, Outbox& out);
  bool on_control_notice(const View& view, const DeliveryNotice& notice, bool lost, Outbox& out);
  void on_forgotten(const View& view, const DeliveryForgotten& forgotten, Outbox& out);
  void on_refused(const DeclarationRefused& refused, Outbox& out);
  void ask_later(Outbox& out);
  void ask(const View& view, Outbox& out);
  void tell_life(AgentId to, Outbox& out) const;

  const Options options_;
  const bool counts_unicasts_;              ///< the algorithm is `matrix`
  const bool carries_unicasts_;             ///< the algorithm is `hybrid`
  const std::vector<AgentRange> audience_;  ///< the receivers of CausalRestarted; empty in the first incarnation
  std::uint64_t epoch_ = 0;
  CausalKnowledge knowledge_;
  Queues waiting_;
  std::uint64_t held_ = 0;  ///< the number of messages in `waiting_`
  std::uint64_t arrivals_ = 0;
  Turns turns_;
  InnerOrder inner_order_;
  /// The numbers that senders have declared lost, and that this agent has not skipped yet.
  std::map<CausalStream, GoneNumbers> gone_;
  std::map<std::pair<AgentId, CausalStream>, GoneNumbers> undeclared_;  ///< postponed declarations, by receiver
  bool asking_ = false;                                                 ///< the timer for questions is set
  std::uint32_t asked_ = 0;  ///< how often the timer for questions has been set since the buffer was last empty
  HighWater high_water_;
  std::set<AgentId> unannounced_, unpermitted_;  ///< receivers whose announcement or permit must be sent again
  /// The receivers whose current incarnation has been sent the announcement because it refused a declaration.
  std::set<AgentId> reminded_;

  // `algorithm: acknowledged` and `hybrid`.
  UnconfirmedUnicasts unicasts_;
  OverdueUnicasts overdue_;
  std::deque<OwedPermit> owed_;
  std::deque<AwaitedPermit> awaited_;
  std::uint64_t permits_ended_ = 0;     ///< the number of entries removed from `awaited_`
  FlatTable<std::uint64_t> permitted_;  ///< the highest serial number that each sender has permitted
  std::deque<Unsent> unsent_;
  std::vector<RecordPtr> notices_;  ///< dead-letter notices for messages that found `unsent_` full
  Time patience_armed_ = kNever;
  bool was_last_unordered_ = false;  ///< the latest message has skipped this layer, so it is not in `unsent_`
};

}  // namespace conclave
