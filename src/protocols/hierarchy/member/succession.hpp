// Who stands at the root next. Electors are asked in the order of their ranks: the lowest that lives should lead.
//
//   bully   (Garcia-Molina 1982) ask all who come before me; if none answers I lead, and tell everybody
//   ring    (Chang, Roberts 1979) a token goes round the electors with the best candidate so far; whoever gets its own
//           candidacy back leads. n electors, all calling at once: between 2n - 1 and n (n + 1) / 2 messages, which is
//           what it takes where the ring goes in the order of ranks; n H(n) on average where its order is drawn
//   lease   ask all for a term; a majority leads. An elector that has heard from a root grants nothing to others before
//           that root's lease has run out for certain: L (1 + rho) after what it heard, while the root gives up L (1 -
//           rho) after what it said. A grant is such a promise too, because its sender may never hear who has won
//
// Bully and ring believe their failure detector: cut in two, the electors elect two roots. Their terms differ, so that
// whoever hears of both obeys the later one, but until then each has its own. A lease does not allow that.
//
// The terms of an elector are those whose number modulo the electors is its rank, so no two ever have the same one.
//
// After granting a term, an elector supports no rival for (L + `answer_within`) (1 + rho), unless it hears from the
// winner. A candidate may renew its grants, so one that reaches only a minority can bind those electors until the
// partition ends. An elector that restarts without its state derives its next term from the clock.
#pragma once

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include "core/params.hpp"
#include "core/protocol.hpp"
#include "protocols/hierarchy/election_messages.hpp"

namespace conclave {

enum class ElectionKind { bully, ring, lease };
template <>
struct Choices<ElectionKind> {
  static constexpr std::pair<ElectionKind, std::string_view> kNames[] = {
      {ElectionKind::bully, "bully"}, {ElectionKind::ring, "ring"}, {ElectionKind::lease, "lease"}};
};

/// The order in which the token goes round.
enum class RingOrder { ranks, drawn };
template <>
struct Choices<RingOrder> {
  static constexpr std::pair<RingOrder, std::string_view> kNames[] = {{RingOrder::ranks, "ranks"},
                                                                      {RingOrder::drawn, "drawn"}};
};

/// By place in the ring: the rank of who stands there. Drawn, all orders are equally likely.
std::vector<std::uint32_t> ring_of(std::uint32_t electors, RingOrder order, const Stream& draws);

class Succession {
 public:
  struct Rules {
    ElectionKind kind = ElectionKind::lease;
    Duration patience{};  ///< for an answer
    Duration lease{};
    std::uint32_t drift = 10;           ///< rho, in thousandths
    std::vector<std::uint32_t> ring{};  ///< see ring_of(); that of ranks if empty
  };
  enum Timer : std::uint32_t { kAnswer, kRetry };

  Succession(const Rules& rules, std::vector<AgentId> electors, std::uint32_t first_timer)
      : rules_(rules), electors_(std::move(electors)), first_timer_(first_timer) {}

  const std::vector<AgentId>& electors() const { return electors_; }
  std::optional<std::uint32_t> rank(AgentId agent) const;
  /// Whose term it is.
  AgentId owner(Epoch epoch) const { return electors_[epoch.term % electors_.size()]; }
  ElectionKind kind() const { return rules_.kind; }
  bool under_way() const { return calling_; }

  /// Nobody leads any more, as far as this elector knows. `known` is the highest epoch that it knows.
  std::optional<Epoch> call(const View& view, Epoch known, Outbox& out);
  /// An epoch if this elector has won by that.
  std::optional<Epoch> hear(const View& view, const Message& message, Epoch known, bool leads, Outbox& out);
  std::optional<Epoch> on_timer(const View& view, TimerKey key, Epoch known, Outbox& out);
  /// Somebody leads: the election is over.
  void settled(Outbox& out);

  /// All its candidacies are for terms after round 1.
  void skip_first_round() { term_floor_ = electors_.size(); }
  /// The elector has restarted without its state, so it does not know which terms it has used. It continues above them
  /// all, with a round that is the time in microseconds. No election is that quick.
  void skip_used_terms(Time now) {
    term_floor_ = (static_cast<std::uint64_t>(nanoseconds(now)) / 1000 + 1) * electors_.size();
  }

  /// A root has been heard from: its lease is renewed here.
  void renew(Epoch epoch, Time now);
  /// The elector that this one follows has sent a heartbeat that is not a root's, or a call for a later term. Returns
  /// true once so many have come in a row that they cannot have been overtaken by its election.
  bool doubt_root() { return ++denials_ >= kDenialsMost; }
  /// The root has stepped down, so a promise to it binds this elector no more. A grant to a candidate still does.
  void release_from_root() {
    if (promised_to_ == kNobody) promised_until_ = grant_ends_;
  }
  /// The elector starts. It keeps the promise that the first root assumes, or one that it has lost with its state.
  void promise_at_start(Time now);
  /// False while a candidate for a later term may still rely on this elector's grant.
  bool may_confirm(Epoch epoch, Time now) const { return epoch.term >= granted_.term || now >= grant_ends_; }
  /// For an elector that wins now: the time from which the grants cover a whole lease.
  Time lease_start(Time now) const { return std::min(now, called_at_ + rules_.patience); }
  /// Until when a root that has said something at these times, and been answered by others, may act. `echoes` are the
  /// latest times that each other elector has confirmed; the root itself counts too.
  Time lease_end(std::vector<Time> echoes, Time now) const;

 private:
  static constexpr std::uint32_t kDenialsMost = 4;

  std::uint32_t majority() const { return static_cast<std::uint32_t>(electors_.size()) / 2 + 1; }
  Epoch next_term(const View& view, Epoch known) const;
  TimerKey timer(Timer name) const { return {.name = first_timer_ + name}; }
  Duration drift_margin(Duration length) const { return length / 1000 * rules_.drift; }
  Time may_call_from() const;
  void grant(const View& view, AgentId candidate, Epoch epoch, Outbox& out);
  std::optional<Epoch> win(const View& view, Outbox& out);
  void pass_on(const View& view, std::uint32_t candidate, Outbox& out);

  const Rules rules_;
  const std::vector<AgentId> electors_;
  const std::uint32_t first_timer_;
  std::uint64_t term_floor_ = 0;
  std::uint32_t denials_ = 0;  ///< calls of doubt_root() since the last renew()
  bool calling_ = false;
  bool answered_ = false;  ///< bully: somebody before me lives
  Epoch candidacy_;
  Time called_at_;  ///< lease: when it asked for `candidacy_`
  std::set<AgentId> grants_;
  Epoch granted_;                                  ///< the highest term that it has granted or heard from
  Time promised_until_;                            ///< and until when it grants no other
  AgentId promised_to_ = kNobody;                  ///< the candidate that has its promise; kNobody if a root has it
  Time grant_ends_;                                ///< the end of its last promise to a candidate
  std::set<std::uint32_t> skipped_;                ///< ring: ranks that did not take the token
  std::optional<std::uint32_t> token_, token_to_;  ///< ring: what was passed on, and to whom
};

}  // namespace conclave
