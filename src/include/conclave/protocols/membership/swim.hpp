// The state of one SWIM member. swim.cpp explains the protocol.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "core/catalog.hpp"
#include "core/timer_names.hpp"
#include "protocols/membership/keyed_permutation.hpp"
#include "protocols/membership/member_list.hpp"
#include "protocols/membership/update_queue.hpp"
#include "words/membership/messages.hpp"
#include "words/membership/swim_options.hpp"

namespace conclave {

class Swim final : public Protocol {
 public:
  using Options = SwimOptions;
  Swim(const Options& options, const Deployment& deployment);

  // In swim_profiles.cpp.
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation);

  void step(const View& view, const Input& input, Outbox& out) override;

  static std::vector<TimerName> timer_names() {
    return {{kPeriod, "probe_interval"},        {kDirectAck, "probe_timeout"},
            {kRelay, "probe_timeout"},          {kSuspicion, "suspicion_timeout"},
            {kGossip, "gossip_interval"},       {kExchange, "exchange_interval"},
            {kReconnect, "reconnect_interval"}, {kJoin, "join"}};
  }

 private:
  enum Timer : std::uint32_t { kPeriod, kDirectAck, kRelay, kSuspicion, kGossip, kExchange, kReconnect, kJoin };

  struct Probe {
    AgentId target;
    std::uint32_t incarnation;  ///< The target's incarnation when the probe began.
    std::uint32_t sequence;
    std::uint32_t periods_left;
    std::vector<AgentId> helpers{};  ///< The members that were asked to ping the target and have not sent a nack.
    bool has_helpers = false;
  };
  /// A ping on behalf of another member.
  struct Relay {
    AgentId requester;
    std::uint32_t sequence;  ///< The sequence number of the requester's probe.
    AgentId target;
  };
  struct Suspicion {
    AgentId member;
    Time since;
    std::uint32_t known;            ///< The size of the list at that time, which fixes the timeouts.
    std::vector<AgentId> accusers;  ///< The first accuser, followed by those that confirmed.
  };
  /// Whether an update that changes the list is passed on.
  enum class Spread : bool { no, yes };

  void begin(const View& view, bool rejoining, Outbox& out);
  void on_message(const View& view, AgentId from, const Record& message, Outbox& out);
  void on_timer(const View& view, TimerKey key, Outbox& out);

  // Failure detection
  void on_period(const View& view, Outbox& out);
  AgentId next_target(const View& view);
  void ping(AgentId target, std::uint32_t sequence, bool begins_probe, Outbox& out);
  void probe_indirectly(const View& view, Outbox& out);
  void fail_probe(const View& view, Outbox& out);
  void on_ping_request(AgentId from, const SwimPingRequest& request, Outbox& out);
  void on_ack(AgentId from, std::uint32_t sequence, Outbox& out);
  void on_relay_timeout(std::uint32_t sequence, Outbox& out);
  void worsen_health(std::uint32_t by);

  // The list
  void apply(const View& view, const MemberUpdate& update, Spread spread, Outbox& out);
  void refute(const View& view, const MemberUpdate& claim, Outbox& out);
  void on_alive(const View& view, const MemberUpdate& update, Spread spread, Outbox& out);
  void on_suspect(const View& view, const MemberUpdate& update, Spread spread, Outbox& out);
  void confirm(const View& view, const MemberUpdate& update, Spread spread, Outbox& out);
  void on_dead(const View& view, const MemberUpdate& update, Spread spread, Outbox& out);
  void on_suspicion_timeout(const View& view, AgentId member, Outbox& out);
  void end_suspicion(const MemberList::Entry& suspect, Outbox& out);
  void record(const View& view, const MemberUpdate& update, Spread spread, Outbox& out);

  // Dissemination
  bool is_current(const MemberUpdate& update) const;
  MemberUpdates piggyback(std::optional<MemberUpdate> first = {});
  void schedule_gossip(const View& view, Outbox& out);
  void gossip(const View& view, Outbox& out);
  void join(const View& view, Outbox& out);
  void exchange(const View& view, Outbox& out);
  void reconnect(const View& view, Outbox& out);
  void send_list(AgentId to, bool reply, bool joining, Outbox& out) const;
  void on_exchange(const View& view, AgentId from, const SwimExchange& message, Outbox& out);
  /// Up to `count` other members, chosen uniformly among those whose entries are eligible.
  template <class Eligible>
  std::vector<AgentId> sample(const View& view, std::uint32_t count, const Eligible& eligible) const;

  const Options options_;
  const AgentRange group_;
  const AgentId self_;
  const bool replaces_crashed_instance_;
  MemberList list_;
  UpdateQueue queue_;
  /// There is one for each suspect, in no particular order. The suspect's entry has its position.
  std::vector<Suspicion> suspicions_;
  KeyedPermutation probe_order_;
  std::uint32_t probe_position_;
  std::optional<Probe> probe_;
  std::map<std::uint32_t, Relay> relays_;  ///< The key is the sequence number of this member's ping.
  std::uint32_t sequence_ = 0;
  std::uint32_t health_ = 0;  ///< Lifeguard's local health score, of which 0 is best.
  Time gossip_origin_{};      ///< Gossip rounds are whole intervals after this time.
  bool gossip_scheduled_ = false;
  std::uint32_t join_wait_periods_ = 0;  ///< It is 0 unless the member waits for the answer to a join.
};

}  // namespace conclave
