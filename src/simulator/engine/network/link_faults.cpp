#include "simulator/engine/network/link_faults.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "core/distribution.hpp"
#include "core/hosting/host_sockets.hpp"
#include "simulator/engine/network/edge_loss.hpp"
#include "simulator/engine/platform/placement.hpp"
#include "simulator/engine/queues/message_part.hpp"
#include "simulator/scenario/faults/link_loss.hpp"

namespace conclave {

namespace {

/// A rule that reads the time can leave the copies that it selects alone, as a channel does between two bursts.
bool changes_copy(const LinkRule& rule, const Envelope& envelope, const Stream& draws) {
  if (!rule.reads_time()) return true;
  const Befallen befallen{0, draws};
  Fate fate;
  rule.judge({&befallen, 1}, {&envelope, 1}, {&fate, 1});
  return fate.lost || fate.copies > 0 || fate.delay > Duration::zero();
}

/// The same cuts one after the other: where several hold, the slowest.
std::vector<BandwidthCut> in_turn(const std::vector<BandwidthCut>& cuts) {
  const auto faster_first = [](const SerialisationRate& a, const SerialisationRate& b) {
    return a != b && slower(a, b) == b;
  };
  std::multimap<Time, std::pair<bool, SerialisationRate>> changes;  // true where a cut begins
  for (const BandwidthCut& cut : cuts) {
    if (cut.from >= cut.until) continue;
    changes.emplace(cut.from, std::pair(true, cut.rate));
    changes.emplace(cut.until, std::pair(false, cut.rate));
  }
  std::multiset<SerialisationRate, decltype(faster_first)> holding(faster_first);
  std::vector<BandwidthCut> ordered;
  for (auto change = changes.begin(); change != changes.end();) {
    const Time now = change->first;
    for (; change != changes.end() && change->first == now; ++change) {
      const auto& [begins, rate] = change->second;
      begins ? static_cast<void>(holding.insert(rate)) : static_cast<void>(holding.erase(holding.find(rate)));
    }
    if (!holding.empty()) ordered.push_back({now, change->first, *holding.rbegin()});
  }
  return ordered;
}

}  // namespace

void LinkEnds::add(const LinkSide& side, std::uint32_t bit, std::uint32_t agents,
                   const std::vector<std::string>& hosts) {
  if (side.everyone()) by_agent_.add(0, agents, bit);
  for (const AgentRange range : side.agents) by_agent_.add(index(range.first), index(range.first) + range.count, bit);
  for (const std::string& pattern : side.hosts) {
    const std::vector<std::uint32_t> called = hosts_called(pattern, hosts, "faults");
    for (std::size_t i = 0; i < called.size();) {
      const std::uint32_t first = called[i];
      std::uint32_t end = first;
      while (i < called.size() && called[i] == end) i++, end++;
      by_host_.add(first, end, bit);
    }
  }
}

LinkScope::LinkScope(const LinkFault& fault, bool interrupts, std::uint32_t agents,
                     const std::vector<std::string>& hosts, std::shared_ptr<const std::vector<std::uint32_t>> placed)
    : everyone_(fault.directions.empty()),
      interrupts_(interrupts),
      placed_(std::move(placed)),
      kinds_(fault.kinds),
      when_(fault.when),
      from_(fault.from),
      until_(fault.until),
      share_(fault.probability) {
  std::uint32_t bit = 1;
  for (const LinkDirection& direction : fault.directions) {
    senders_.add(direction.senders, bit, agents, hosts);
    for (const LinkSide& side : direction.receivers) receivers_.add(side, bit, agents, hosts);
    bit <<= 1;
  }
}

bool LinkScope::covers(const Record& message, const Envelope& envelope) const {
  if (!covers_kind(message)) return false;
  if (!when_) return true;
  if (when_->nth_on_link && !when_->nth && !covers_link(envelope.from, envelope.to)) return false;
  if (!when_->matches(message)) return false;
  const bool of_sender = !when_->nth || when_->nth->contains(ordinal(envelope, kNobody));
  return (!when_->nth_on_link || when_->nth_on_link->contains(ordinal(envelope, envelope.to))) && of_sender;
}

std::uint64_t LinkScope::ordinal(const Envelope& envelope, AgentId receiver) const {
  const auto [known, fresh] = ordinals_.try_emplace({receiver, envelope.identity}, 1);
  if (fresh && known != ordinals_.begin()) {
    const auto& [earlier, count] = *std::prev(known);
    if (earlier >= std::pair(receiver, Envelope::identify(envelope.from, 0))) known->second = count + 1;
  }
  return known->second;
}

LinkFaults::LinkFaults(const Scenario& scenario, const std::vector<std::string>& hosts,
                       const std::vector<std::uint32_t>& placed)
    : watcher_(scenario.link_watcher),
      by_packet_(scenario.network.tcp()),
      entries_(scenario.link_faults.size()),
      first_effects_(std::make_unique<FirstEffects[]>(entries_ + 1)) {
  const Stream draws(scenario.seed, "link");
  const auto shared = std::make_shared<const std::vector<std::uint32_t>>(placed);
  std::vector<std::pair<LinkScope, BandwidthCut>> cuts;
  for (std::size_t i = 0; i < scenario.link_faults.size(); i++) {
    const LinkFault& fault = scenario.link_faults[i];
    std::unique_ptr<const LinkRule> rule = fault.rule.make({scenario.roster, draws.child(i)});
    LinkScope scope(fault, rule->interrupts(), scenario.roster.size(), hosts, shared);
    if (const auto limit = rule->bandwidth()) {
      const SerialisationRate rate(static_cast<double>(limit->bits_per_second));
      if (is_permanent(fault)) {
        permanent_limits_.resize(scenario.roster.size());
        for (std::uint32_t each = 0; each < scenario.roster.size(); each++)
          if (scope.names(AgentId{each})) permanent_limits_[each] = slower(permanent_limits_[each], rate);
      }
      cuts.emplace_back(std::move(scope), BandwidthCut{fault.from, fault.until, rate});
      limit_changes_.insert({fault.from, fault.until});
      first_effects_[i].lower_to(fault.from);  // it is about links, whatever they carry
      continue;
    }
    if (dynamic_cast<const StreamResetRule*>(rule.get())) {
      resets_.push_back({std::move(scope), i});
      continue;
    }
    if (rule->loses()) losing_.add(fault.entry), losing_count_++;
    if (rule->loses() && is_permanent(fault)) permanent_losses_.insert(fault.entry);
    doubles_ = doubles_ || rule->doubles();
    reads_time_ = reads_time_ || rule->reads_time();
    delays_by_time_ = delays_by_time_ || (rule->reads_time() && !rule->loses());
    rule_changes_.insert(rule_changes_.end(), {fault.from, fault.until});
    const auto* plain = dynamic_cast<const PlainRule*>(rule.get());
    const std::optional<PlainFate> fate = plain ? plain->plainly() : std::nullopt;
    rules_.push_back({std::move(scope), std::move(rule), draws.child(i), i, fate, &fault});
  }
  if (auto rule = edge_loss_rule(scenario, placed)) {  // it has the entry after those of the scenario
    const Time until = scenario.heal_at > Duration() ? Time(scenario.heal_at) : kNever;
    const LinkFault all{.until = until, .probability = Probability::of(1)};
    static const LinkFault kUnlisted{};
    losing_count_++;
    has_lossy_edges_ = true;
    rule_changes_.push_back(until);
    rules_.push_back({LinkScope(all, false, scenario.roster.size(), hosts, shared), std::move(rule),
                      Stream(scenario.seed, "edge_loss"), entries_, std::nullopt, &kUnlisted});
  }
  std::sort(rule_changes_.begin(), rule_changes_.end());
  index_rules(scenario.roster.size());
  index_periods();
  if (!cuts.empty()) cut_links(cuts, scenario.roster.size());
  up_cuts_ = down_cuts_ = limits_;
}

void LinkFaults::index_rules(std::uint32_t agents) {
  // Among few agents, asking each rule takes less time than making the index. A search does that for every execution.
  constexpr std::uint32_t kIndexedAgentsMin = 16;
  index_ = RuleIndex(rules_.size());
  if (agents < kIndexedAgentsMin) return;

  // A rule that counts messages must also see those on other links.
  std::vector<std::uint32_t> directions;
  directions.reserve(rules_.size());
  for (const Rule& rule : rules_)
    directions.push_back(rule.scope.counts() ? 0 : static_cast<std::uint32_t>(rule.fault->directions.size()));
  if (std::ranges::count(directions, 0U) == std::ssize(directions)) return;

  index_ = RuleIndex(directions, agents, [this](std::size_t rule, AgentId id) {
    return RuleIndex::Ends{rules_[rule].scope.directions_from(id), rules_[rule].scope.directions_to(id)};
  });
}

void LinkFaults::index_periods() {
  // A rule that counts messages must also see those before its time.
  std::vector<TimeWindow> in_force;
  for (const Rule& rule : rules_) {
    if (rule.scope.counts()) counting_.push_back(in_force.size());
    in_force.push_back(rule.scope.counts() ? TimeWindow{kStartOfRun, kNever}
                                           : TimeWindow{rule.scope.from(), rule.scope.until()});
  }
  periods_ = RulePeriods(in_force);
}

Time LinkFaults::first_cut(AgentId id) const {
  Time first = kNever;
  if (!cuts()) return first;
  for (const Cuts* own : {up_cuts_[index(id)].get(), down_cuts_[index(id)].get()})
    if (own && !own->empty()) first = std::min(first, own->front().from);
  return first;
}

std::uint64_t LinkFaults::reduced_rate(AgentId id, Time at, const SerialisationRate& own) const {
  const SerialisationRate* present = limit(id, at);
  if (!present) return 0;
  const SerialisationRate usual = permanent_limits_.empty() ? own : slower(own, permanent_limits_[index(id)]);
  if (slower(usual, *present) == usual) return 0;
  return static_cast<std::uint64_t>(std::llround(8 * present->bytes_per_second()));
}

bool LinkFaults::is_usual_loss(const FaultSources& sources) const {
  if (sources.empty()) return has_lossy_edges_;
  return std::ranges::any_of(sources, [this](std::uint32_t entry) { return permanent_losses_.contains(entry); });
}

void LinkFaults::cut_links(const std::vector<std::pair<LinkScope, BandwidthCut>>& cuts, std::uint32_t agents) {
  std::map<std::vector<std::size_t>, std::shared_ptr<const Cuts>> known;  // by which of them they are
  for (std::uint32_t i = 0; i < agents; i++) {
    std::vector<std::size_t> chosen;
    for (std::size_t each = 0; each < cuts.size(); each++)
      if (cuts[each].first.names(AgentId{i})) chosen.push_back(each);
    const auto [alike, is_new] = known.try_emplace(chosen);
    if (is_new && !chosen.empty()) {
      Cuts own;
      for (const std::size_t each : chosen) own.push_back(cuts[each].second);
      alike->second = std::make_shared<const Cuts>(in_turn(own));
    }
    limits_.push_back(alike->second);
  }
}

void LinkFaults::cut(AgentId id, AccessDirection direction, const std::vector<BandwidthCut>& cuts,
                     std::uint32_t agents) {
  up_cuts_.resize(agents);
  down_cuts_.resize(agents);

  CutsByAgent& all = direction == AccessDirection::up ? up_cuts_ : down_cuts_;
  Cuts own = all[index(id)] ? *all[index(id)] : Cuts();
  own.insert(own.end(), cuts.begin(), cuts.end());
  all[index(id)] = std::make_shared<const Cuts>(in_turn(own));
}

void LinkFaults::judge(const Record& sample, CopyBatch& copies) const {
  std::fill_n(copies.lost.begin(), copies.count, std::uint8_t{0});
  if (MessagePart::of(sample)) return;
  const auto may_apply = [&](std::size_t number) {
    const LinkScope& scope = rules_[number].scope;
    return scope.from() <= copies.last_departs && copies.first_departs < scope.until() && scope.covers_kind(sample);
  };
  const auto apply = [&](std::size_t number, RuleIndex::Positions positions) {
    const Rule& rule = rules_[number];
    const bool plainly = rule.plain && rule.scope.covers_all(copies.first_departs, copies.last_departs);
    plainly ? befall_plainly(rule, copies) : befall(rule, positions, copies);
  };
  if (periods_.empty())
    return index_.each_rule(std::span(copies.from).first(copies.count), copies.to, may_apply, apply);

  for (const std::uint32_t number : periods_.during(copies.first_departs, copies.last_departs))
    if (may_apply(number)) apply(number, RuleIndex::all_positions(copies.count));
}

Fate LinkFaults::judge(const Record& message, const Envelope& envelope) const {
  if (MessagePart::of(message)) return {};  // Its receiver asks about the whole message.
  if (watcher_ && envelope.from != envelope.to) watcher_->carried(envelope);
  Fate fate;
  each_rule(
      envelope, [&](std::size_t number) __attribute__((always_inline)) {
        const Rule& rule = rules_[number];
        if (rule.scope.takes_any_kind() || rule.scope.covers(message, envelope)) befall(rule, envelope, fate);
      });
  if (fate.lost) fate.copies = 0;
  return fate;
}

Fate LinkFaults::judge(const Record* message, const Envelope& envelope, const Packet& packet) const {
  Envelope keyed = envelope;
  keyed.identity = packet.key;
  Fate fate;
  each_rule(
      envelope, [&](std::size_t number) __attribute__((always_inline)) {
        const Rule& rule = rules_[number];
        if (rule.rule->doubles() && !rule.rule->loses()) return;  // the receiver discards duplicates
        if (packet.retransmission && rule.scope.counts()) return;
        if (message ? rule.scope.covers(*message, envelope) : rule.scope.takes_any_kind()) befall(rule, keyed, fate);
      });
  return fate;
}

bool LinkFaults::spares(const Record* message, const Envelope& envelope, std::uint64_t key) const {
  bool spared = true;
  each_rule(
      envelope, [&](std::size_t number) __attribute__((always_inline)) {
        const Rule& rule = rules_[number];
        if (!spared || !rule.scope.covers(envelope)) return;
        if (!rule.scope.share().hits(rule.draws.child(index(envelope.to)).child(key).at(0))) return;
        spared = !(message ? rule.scope.covers(*message, envelope) : rule.scope.takes_any_kind());
      });
  return spared;
}

bool LinkFaults::acts_between(Time first, Time last) const {
  if (!periods_.empty() && !counts()) return !periods_.during(first, last).empty();
  return std::ranges::any_of(rules_,
                             [&](const Rule& rule) { return rule.scope.from() <= last && first < rule.scope.until(); });
}

void LinkFaults::count(const Record& message, const Envelope& envelope) const {
  for (const std::size_t number : counting_) rules_[number].scope.covers(message, envelope);
}

std::optional<DropReason> LinkFaults::interruption(const Record& message, const Envelope& envelope) const {
  Fate fate;
  each_rule(envelope, [&](std::size_t number) {
    const Rule& rule = rules_[number];
    if (rule.rule->interrupts() && rule.scope.covers(message, envelope)) befall(rule, envelope, fate);
  });
  return fate.lost;
}

std::vector<LinkScope> LinkFaults::complete_partitions() const {
  std::vector<LinkScope> scopes;
  for (const Rule& rule : rules_)
    if (rule.rule->interrupts() && rule.rule->loses() && rule.scope.is_complete()) scopes.push_back(rule.scope);
  return scopes;
}

std::vector<std::vector<Time>> LinkFaults::first_effects() const {
  std::vector<std::vector<Time>> all(entries_);
  for (std::size_t i = 0; i < entries_; i++) {
    if (const Time earliest = first_effects_[i].earliest; earliest != kNever) all[i].push_back(earliest);
    for (const auto& [counter, time] : first_effects_[i].by_counter) all[i].push_back(time);
  }
  return all;
}

void LinkFaults::note_struck(const Rule& rule, const Envelope& envelope) const {
  if (!rule.scope.counts()) return note_struck(rule, envelope.departs);
  first_effects_[rule.entry].by_counter.try_emplace(
      {envelope.from, rule.scope.counts_by_link() ? envelope.to : kNobody},
      std::max(envelope.departs, rule.scope.from()));
}

void LinkFaults::befall(const Rule& rule, std::span<const Envelope> envelopes, std::span<Fate> fates) const {
  std::array<Befallen, CopyBatch::kMost> befallen;
  // This runs for each message: what can be asked once is asked once.
  const auto choose = [&](auto all) {
    std::size_t count = 0;
    AgentId last = kNobody;
    Stream to_last = rule.draws;
    const Probability share = rule.scope.share();
    for (std::uint32_t i = 0; i < envelopes.size(); i++) {
      const Envelope& envelope = envelopes[i];
      if (!rule.scope.covers(envelope)) continue;
      if (envelope.to != last) to_last = rule.draws.child(index(last = envelope.to));
      const Stream draws = to_last.child(envelope.identity);
      befallen[count] = {i, draws};
      count += all || share.hits(draws.at(0));
    }
    return count;
  };
  const bool all = rule.scope.share() == Probability::of(1);
  const std::size_t count = all ? choose(std::true_type{}) : choose(std::false_type{});
  if (count == 0) return;
  Time first = first_effects_[rule.entry].earliest.load(std::memory_order_relaxed);
  for (const auto& [position, draws] : std::span(befallen).first(count))
    if (envelopes[position].departs < first && changes_copy(*rule.rule, envelopes[position], draws))
      first = envelopes[position].departs;
  note_struck(rule, first);
  rule.rule->judge({befallen.data(), count}, envelopes, fates);
}

/// Applies a rule to a copy that it has selected.
void LinkFaults::strike(const Rule& rule, const Envelope& envelope, Stream draws, Fate& fate) const {
  const Befallen befallen{0, draws};
  if (envelope.departs < first_effects_[rule.entry].earliest.load(std::memory_order_relaxed) &&
      changes_copy(*rule.rule, envelope, befallen.draws))
    note_struck(rule, envelope);
  if (watcher_) watch(rule, envelope, befallen.draws);
  const std::optional<DropReason> lost_before = std::exchange(fate.lost, std::nullopt);
  const std::pair before(fate.delay, fate.copies);
  rule.rule->judge({&befallen, 1}, {&envelope, 1}, {&fate, 1});
  if (fate.lost && !lost_before) fate.sources = {};  // delays do not matter to a lost copy
  if (fate.lost || (!lost_before && before != std::pair(fate.delay, fate.copies))) fate.sources.add(rule.fault->entry);
  if (!fate.lost) fate.lost = lost_before;
}

void LinkFaults::watch(const Rule& rule, const Envelope& envelope, const Stream& draws) const {
  std::array<Fate, 2> fates;
  rule.rule->judge(std::array{Befallen{0, draws}, Befallen{1, draws.child(0)}}, std::array{envelope, envelope}, fates);
  const auto& [fate, other] = fates;
  if (!fate.lost && fate.copies == 0 && fate.delay == Duration::zero()) return;
  watcher_->affected(rule.fault->line, envelope, fate,
                     rule.scope.share() != Probability::of(1) || rule.rule->reads_time() ||
                         std::tie(fate.delay, fate.gap, fate.lost) != std::tie(other.delay, other.gap, other.lost));
}

void LinkFaults::befall(const Rule& rule, RuleIndex::Positions positions, CopyBatch& copies) const {
  // Most batches are short, so the arrays are not initialised anew for each.
  thread_local std::array<Envelope, CopyBatch::kMost> envelopes;
  thread_local std::array<Fate, CopyBatch::kMost> fates;
  for (std::size_t k = 0; k < positions.size(); k++) {
    const std::size_t i = positions[k];
    const Time leaves = copies.turn ? copies.leaves[i] : copies.departs[i];
    const Time left = leaves + copies.turn.value_or(Duration::zero());
    envelopes[k] = {copies.from[i], copies.to, copies.identity[i], copies.departs[i], leaves, left};
    fates[k] = {};
  }
  befall(rule, {envelopes.data(), positions.size()}, {fates.data(), positions.size()});
  for (std::size_t k = 0; k < positions.size(); k++) {
    const std::size_t i = positions[k];
    copies.arrives[i] += fates[k].delay.count();
    if (fates[k].lost) copies.lost[i] = static_cast<std::uint8_t>(static_cast<int>(*fates[k].lost) + 1);
  }
}

/// The same that the rule itself would do. There are millions of copies: nothing is written down between the draws.
void LinkFaults::befall_plainly(const Rule& rule, CopyBatch& copies) const {
  const Stream to = rule.draws.child(index(copies.to));
  const Probability share = rule.scope.share();
  const bool all = share == Probability::of(1);
  bool struck = all;
  if (rule.plain->lost) {
    const auto reason = static_cast<std::uint8_t>(static_cast<int>(*rule.plain->lost) + 1);
    for (std::size_t i = 0; i < copies.count; i++) {
      const bool hit = share.hits(to.child(copies.identity[i]).at(0));
      copies.lost[i] = hit ? reason : copies.lost[i];
      struck |= hit;
    }
  }
  if (const auto most = static_cast<std::uint64_t>(rule.plain->delay_most.count()); most > 0) {
    const auto delay = [&](auto each) {
      for (std::size_t i = 0; i < copies.count; i++) {
        const Stream draws = to.child(copies.identity[i]);
        const bool hit = each || share.hits(draws.at(0));
        copies.arrives[i] += hit ? static_cast<std::int64_t>(draw_below(draws.at(1), most)) : 0;
        struck |= hit;
      }
    };
    all ? delay(std::true_type{}) : delay(std::false_type{});
  }
  if (!struck || first_effects_[rule.entry].earliest.load(std::memory_order_relaxed) <= copies.first_departs) return;
  for (std::size_t i = 0; i < copies.count; i++)
    if (all || share.hits(to.child(copies.identity[i]).at(0))) note_struck(rule, copies.departs[i]);
}

}  // namespace conclave
