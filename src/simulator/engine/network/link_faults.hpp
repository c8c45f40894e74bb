// The link rules of a run, and which messages each of them befalls.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/link_rule.hpp"
#include "core/plain_rule.hpp"
#include "simulator/engine/network/link_rate.hpp"
#include "simulator/engine/network/masks.hpp"
#include "simulator/engine/network/routes.hpp"
#include "simulator/engine/network/rule_index.hpp"
#include "simulator/engine/network/rule_periods.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// Which directions of a link fault the agents belong to at one end: bit i is set for direction i.
class LinkEnds {
 public:
  /// Adds a side of the direction with this bit. Throws PlatformError if a pattern matches no host.
  void add(const LinkSide& side, std::uint32_t bit, std::uint32_t agents, const std::vector<std::string>& hosts);
  std::uint32_t of(AgentId id, const std::vector<std::uint32_t>& placed) const {
    return by_agent_.of(index(id)) | (by_host_.empty() ? 0 : by_host_.of(placed[index(id)]));
  }

 private:
  Masks by_agent_;
  Masks by_host_;
};

/// The messages that one entry of `faults` selects.
class LinkScope {
 public:
  /// `hosts` are the names of the hosts, `placed` the host of each agent, which is shared: there can be many scopes.
  /// Throws PlatformError if a pattern of the fault matches no host.
  /// `interrupts` is that of the fault's rule.
  LinkScope(const LinkFault& fault, bool interrupts, std::uint32_t agents, const std::vector<std::string>& hosts,
            std::shared_ptr<const std::vector<std::uint32_t>> placed);

  bool covers_kind(const Record& message) const { return is_or_encloses(message, kinds_); }
  /// Also asks what the message is for, where the fault is tied to that. Where it counts them, requires that
  /// messages of one sender are first asked about in their order.
  bool covers(const Record& message, const Envelope& envelope) const;
  /// True for all copies to one agent that leave from the first time to the last.
  bool covers_all(Time first, Time last) const { return everyone_ && first >= from_ && last < until_; }
  [[gnu::always_inline]] bool covers(const Envelope& envelope) const {
    const bool begun = envelope.leaves >= from_ || (interrupts_ && envelope.left > from_);
    return begun && envelope.leaves < until_ && envelope.from != envelope.to && covers_link(envelope.from, envelope.to);
  }
  [[gnu::always_inline]] bool covers_link(AgentId sender, AgentId receiver) const {
    return everyone_ || (directions_from(sender) & directions_to(receiver)) != 0;
  }
  /// Masks as in LinkEnds.
  std::uint32_t directions_from(AgentId id) const { return senders_.of(id, *placed_); }
  std::uint32_t directions_to(AgentId id) const { return receivers_.of(id, *placed_); }
  /// True if it selects every message on its links.
  bool is_complete() const { return kinds_.empty() && !when_ && share_ == Probability::of(1); }
  /// True if the agent is among the first direction's senders: those whose links a fault about bandwidth names.
  bool names(AgentId id) const { return everyone_ || (senders_.of(id, *placed_) & 1) != 0; }
  /// True if it does not ask what a message is.
  bool takes_any_kind() const { return kinds_.empty() && !when_; }
  /// True if it selects messages by their count.
  bool counts() const { return when_ && (when_->nth || when_->nth_on_link); }
  bool counts_by_link() const { return when_ && when_->nth_on_link; }
  const Probability& share() const { return share_; }
  Time from() const { return from_; }
  Time until() const { return until_; }

 private:
  /// Counts the message among those of its sender to `receiver`, or to any if that is kNobody.
  std::uint64_t ordinal(const Envelope& envelope, AgentId receiver) const;

  const bool everyone_;
  const bool interrupts_;
  std::shared_ptr<const std::vector<std::uint32_t>> placed_;
  LinkEnds senders_;
  LinkEnds receivers_;
  std::vector<const RecordType*> kinds_;  ///< empty for all
  const std::optional<Moment> when_;
  /// By receiver and identity, which of its sender's messages of that moment it is; empty unless they are counted.
  /// Kept, because a verdict can be asked for again.
  mutable std::map<std::pair<AgentId, std::uint64_t>, std::uint64_t> ordinals_;
  const Time from_;
  const Time until_;
  const Probability share_;
};

/// Copies of other agents' broadcasts to one agent, all of one kind, that are judged together: a column for each thing.
struct CopyBatch {
  static constexpr std::size_t kMost = RuleIndex::kSendersMax;
  AgentId to{};
  std::size_t count = 0;
  Time first_departs;  ///< none departs earlier
  Time last_departs;   ///< and none begins to leave later, as far as that matters to a rule
  /// How long a copy takes to leave. Set only if the times in `leaves` matter; otherwise those in `departs` stand in.
  std::optional<Duration> turn;
  std::array<AgentId, kMost> from;
  std::array<std::uint64_t, kMost> identity;  ///< as in Envelope
  std::array<Time, kMost> departs;
  std::array<Time, kMost> leaves;
  std::array<std::int64_t, kMost> arrives;  ///< ns; rules add to it
  std::array<std::uint8_t, kMost> lost;     ///< 0 if it is not, else the DropReason and 1
};

class LinkFaults {
 public:
  LinkFaults() = default;
  LinkFaults(const Scenario& scenario, const std::vector<std::string>& hosts, const std::vector<std::uint32_t>& placed);

  /// False if every message takes its natural course.
  bool any() const { return !rules_.empty(); }
  /// True if the message model must ask the rules. Under TCP they apply to packets, and the transport asks them.
  bool judges_messages() const { return any() && !by_packet_; }
  /// True if a rule selects messages by their count.
  bool counts() const { return !counting_.empty(); }
  /// True if agents' links are slower for a time.
  bool cuts() const { return !up_cuts_.empty(); }
  /// True if a fate in the message model can have further copies.
  bool doubles() const { return doubles_ && !by_packet_; }

  /// Decides when the copies arrive and which are lost; how often each is doubled it leaves out. Requires that no fault
  /// is tied to a moment of the protocol.
  void judge(const Record& sample, CopyBatch& copies) const;
  Fate judge(const Record& message, const Envelope& envelope) const;
  /// One transmission of a TCP segment or of an acknowledgement.
  struct Packet {
    std::uint64_t key;  ///< takes the place of the message's identity in random draws
    bool retransmission;
  };
  /// For a packet with bytes of this message, or of none. A rule that counts messages spares retransmissions.
  Fate judge(const Record* message, const Envelope& envelope, const Packet& packet) const;
  /// True if no rule selects the first transmission of that packet. It records nothing. Requires !counts().
  bool spares(const Record* message, const Envelope& envelope, std::uint64_t key) const;
  /// Calls visit(entry, delay) for each fault that has delayed this copy of a message, and records nothing. It is
  /// defined in engine/steps/link_delays.hpp.
  template <class Visit>
  void each_delay(const Record& message, const Envelope& envelope, std::uint32_t copy, const Visit& visit) const;
  /// True if a rule is in force at some time from `first` to `last`.
  bool acts_between(Time first, Time last) const;
  /// Lets the rules that count messages count this one.
  void count(const Record& message, const Envelope& envelope) const;
  /// Why a flow that is on its way during the envelope's times is lost, by the rules that interrupt a message.
  std::optional<DropReason> interruption(const Record& message, const Envelope& envelope) const;
  /// False if no rule can tell a copy that leaves at some time up to `left` from one that leaves at `departs`.
  bool waiting_matters(Time departs, Time left) const { return reads_time_ || changes_between(departs, left); }
  /// The same for the delay of a copy, and for which rules apply to it.
  bool waiting_changes_delay(Time departs, Time left) const {
    return delays_by_time_ || changes_between(departs, left);
  }
  /// The same for the rule that has lost a copy.
  bool waiting_changes_source() const { return reads_time_ && losing_count_ > 1; }
  /// The faults that have lost a copy. `again` is its fate when it is judged at its receiver.
  FaultSources loss_sources(const Fate& again) const {
    return losing_count_ == 1 ? losing_ : again.lost ? again.sources : FaultSources();
  }
  /// By entry of the scenario's link faults: when it first selected a message; empty if it never did. A fault that
  /// counts messages begins separately for each sender or link, and has a time for each.
  std::vector<std::vector<Time>> first_effects() const;
  /// A fault that resets the streams on its links when it begins.
  struct Reset {
    LinkScope scope;
    std::size_t entry;  ///< in the scenario's link faults
  };
  const std::vector<Reset>& resets() const { return resets_; }
  void note_struck(const Reset& reset) const { first_effects_[reset.entry].lower_to(reset.scope.from()); }
  /// The partitions that block every message on their links.
  std::vector<LinkScope> complete_partitions() const;

  /// True if this agent's link is slower for a time.
  bool cuts(AgentId id) const { return cuts() && (up_cuts_[index(id)] || down_cuts_[index(id)]); }
  /// True if the downlinks of two agents are known to be slower in the same way, or not at all.
  bool cuts_downlinks_alike(AgentId a, AgentId b) const {
    return !cuts() || down_cuts_[index(a)] == down_cuts_[index(b)];
  }
  /// The rate over time of an agent's link that has this nominal rate.
  LinkRate rate_of(AgentId id, AccessDirection direction, SerialisationRate nominal) const {
    const CutsByAgent& all = direction == AccessDirection::up ? up_cuts_ : down_cuts_;
    return cuts() && all[index(id)] ? LinkRate(nominal, *all[index(id)]) : LinkRate(nominal);
  }
  /// The slowest rate that the scenario's limits allow an agent's link at this time; nullptr if they say nothing. What
  /// a platform's profiles do to flows, SimGrid knows.
  const SerialisationRate* limit(AgentId id, Time at) const { return slowest(limits_, id, at); }
  /// That limit in bits per second if it is below both the link's `own` rate and its permanent limit, or else 0.
  std::uint64_t reduced_rate(AgentId id, Time at, const SerialisationRate& own) const;
  /// True if a copy with these sources was lost to a permanent fault or on an edge of the platform.
  bool is_usual_loss(const FaultSources& sources) const;
  /// When limits begin and end; empty if there are none.
  const std::set<Time>& limit_changes() const { return limit_changes_; }
  /// When a limit first applies to either direction of an agent's link; kNever if none does.
  Time first_cut(AgentId id) const;
  /// Cuts the link of one of so many agents at these times too.
  void cut(AgentId id, AccessDirection direction, const std::vector<BandwidthCut>& cuts, std::uint32_t agents);

 private:
  struct Rule {
    LinkScope scope;
    std::unique_ptr<const LinkRule> rule;
    Stream draws;
    std::size_t entry;               ///< in the scenario's link faults
    std::optional<PlainFate> plain;  ///< what it does, if it can say so
    const LinkFault* fault;
  };

  struct FirstEffects {
    std::atomic<Time> earliest = kNever;  ///< rules are asked on several threads, and not in the order of time
    /// Replaces `earliest` for a rule that counts messages, which only one thread asks.
    std::map<std::pair<AgentId, AgentId>, Time> by_counter;

    void lower_to(Time time) {
      Time known = earliest.load(std::memory_order_relaxed);
      while (time < known && !earliest.compare_exchange_weak(known, time, std::memory_order_relaxed)) continue;
    }
  };

  using Cuts = std::vector<BandwidthCut>;                        ///< one after the other
  using CutsByAgent = std::vector<std::shared_ptr<const Cuts>>;  ///< empty if there are none

  static const SerialisationRate* slowest(const CutsByAgent& cuts, AgentId id, Time at) {
    if (cuts.empty() || !cuts[index(id)]) return nullptr;
    const Cuts& own = *cuts[index(id)];
    const auto after = std::upper_bound(own.begin(), own.end(), at,
                                        [](Time wanted, const BandwidthCut& cut) { return wanted < cut.from; });
    return after != own.begin() && at < std::prev(after)->until ? &std::prev(after)->rate : nullptr;
  }

  /// True if a rule begins or ends after `first` and no later than `last`.
  bool changes_between(Time first, Time last) const {
    const auto next = std::upper_bound(rule_changes_.begin(), rule_changes_.end(), first);
    return next != rule_changes_.end() && *next <= last;
  }
  void index_rules(std::uint32_t agents);
  void index_periods();
  /// Calls visit(rule) in ascending order, at least for each rule that could select this copy or that counts messages.
  template <class Visit>
  [[gnu::always_inline]] void each_rule(const Envelope& envelope, const Visit& visit) const {
    if (periods_.empty()) return index_.each_rule(envelope.from, envelope.to, visit);
    for (const std::uint32_t number : periods_.during(envelope.leaves, envelope.left)) visit(number);
  }
  void cut_links(const std::vector<std::pair<LinkScope, BandwidthCut>>& cuts, std::uint32_t agents);
  void befall(const Rule& rule, std::span<const Envelope> envelopes, std::span<Fate> fates) const;
  /// The same for one copy, without the arrays. It is inlined because the draw spares most copies.
  [[gnu::always_inline]] void befall(const Rule& rule, const Envelope& envelope, Fate& fate) const {
    if (!rule.scope.covers(envelope)) return;
    const Stream draws = rule.draws.child(index(envelope.to)).child(envelope.identity);
    if (rule.scope.share().hits(draws.at(0))) strike(rule, envelope, draws, fate);
  }
  void strike(const Rule& rule, const Envelope& envelope, Stream draws, Fate& fate) const;
  void watch(const Rule& rule, const Envelope& envelope, const Stream& draws) const;
  void befall(const Rule& rule, RuleIndex::Positions positions, CopyBatch& copies) const;
  void befall_plainly(const Rule& rule, CopyBatch& copies) const;
  void note_struck(const Rule& rule, Time departs) const {
    first_effects_[rule.entry].lower_to(std::max(departs, rule.scope.from()));
  }
  void note_struck(const Rule& rule, const Envelope& envelope) const;

  std::vector<Rule> rules_;
  RuleIndex index_;
  RulePeriods periods_;
  std::vector<std::size_t> counting_;  ///< The rules that count messages.
  std::vector<Reset> resets_;
  LinkWatcher* watcher_ = nullptr;
  FaultSources losing_;
  std::size_t losing_count_ = 0;
  CutsByAgent limits_;  ///< agents whose links are cut alike share them
  /// These two also have the cuts of profiles, which can apply to one direction alone.
  CutsByAgent up_cuts_, down_cuts_;
  /// Each agent's slowest permanent limit. The list is empty if there is none.
  std::vector<SerialisationRate> permanent_limits_;
  /// The entries of the permanent faults that lose messages.
  std::set<std::uint32_t> permanent_losses_;
  bool has_lossy_edges_ = false;
  std::set<Time> limit_changes_;
  std::vector<Time> rule_changes_;  ///< ascending: when rules begin and end
  bool reads_time_ = false;
  bool delays_by_time_ = false;
  bool doubles_ = false;
  bool by_packet_ = false;
  std::size_t entries_ = 0;
  std::unique_ptr<FirstEffects[]> first_effects_;  ///< by entry
};

}  // namespace conclave
