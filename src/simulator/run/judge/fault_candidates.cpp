#include "simulator/run/judge/fault_candidates.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "core/estimate.hpp"
#include "core/faults/attacked_roles.hpp"
#include "core/faults/fault_events.hpp"
#include "core/faults/fault_traits.hpp"
#include "core/faults/moment.hpp"
#include "simulator/engine/network/link_faults.hpp"
#include "simulator/engine/platform/placement.hpp"
#include "simulator/run/judge/fault_origin.hpp"
#include "simulator/scenario/faults/link_leaders.hpp"

namespace conclave {

namespace {

bool ends_process(const BehaviourCatalog::Chosen& behaviour) {
  const BenignFault kind = benign_fault(behaviour.name);
  return kind == BenignFault::stop || kind == BenignFault::restart;
}

bool affects_whole_steps(const BehaviourCatalog::Chosen& behaviour) {
  const BenignFault kind = benign_fault(behaviour.name);
  return kind == BenignFault::pause || kind == BenignFault::slowness || kind == BenignFault::clock ||
         kind == BenignFault::storage;
}

/// Returns nullptr if the behaviour has declared none. A user's behaviour can have the name of a built-in one.
const AttackedRole* role_attacked_by(const BehaviourCatalog::Chosen& behaviour) {
  const auto found = attacked_roles().find(behaviour.name);
  return found == attacked_roles().end() || is_own_behaviour(behaviour) ? nullptr : &found->second;
}

std::uint64_t first_ordinal_of(const std::optional<Moment>& when) {
  if (!when) return 0;

  std::uint64_t first = 0;
  for (const std::optional<NumberRanges>& ordinals : {when->nth, when->nth_on_link})
    if (ordinals) first = std::max(first, std::ranges::min(ordinals->ranges, {}, &NumberRanges::Range::first).first);
  return first;
}

}  // namespace

void CandidateCounts::add(const CandidateCounts& other) {
  before += other.before;
  during += other.during;
  after += other.after;
  is_complete = is_complete && other.is_complete;
  first_ordinal = std::max(first_ordinal, other.first_ordinal);
  most_of_one_agent = std::max(most_of_one_agent, other.most_of_one_agent);
}

bool CandidateCounts::is_far_from_first_ordinal() const {
  // Retransmissions or another role can multiply an agent's messages, and a small count varies more than a large one.
  constexpr std::uint64_t kFactor = 10;
  constexpr std::uint64_t kSlack = 10;
  return is_complete && first_ordinal > kFactor * (most_of_one_agent + kSlack);
}

/// Follows one entry of `faults`.
class FaultCandidates::Watch {
 public:
  Watch(const BehaviourFault& fault, CandidateCounts& counts)
      : counts_(counts), entry_(fault.entry), period_(fault.behaviour.window), agents_(fault.agents) {
    const Value* options = &fault.behaviour.options;
    if (const Value* kinds = options->find("kinds"))
      for (const Value& kind : kinds->items)
        if (const RecordType* type = find_record_type(kind.text)) kinds_.push_back(type);
    if (const Value* when = options->find("when"); when && when->is_map()) {
      Diagnostics reported_when_loaded;
      Moment::params().read(*when, &when_.emplace(), reported_when_loaded);
    }

    counts_.first_ordinal = first_ordinal_of(when_);
    std::ranges::sort(agents_);
    takes_sends_ = option_in<Probability>(options, "sends") != Probability();
    takes_receipts_ = option_in<Probability>(options, "receives") != Probability() && !ends_process(fault.behaviour);
    takes_steps_ = affects_whole_steps(fault.behaviour) && !selects_messages();
  }

  /// Looks for one message in the attacked role, from any agent of the fault's groups and at any time.
  Watch(const BehaviourFault& fault, const AttackedRole& role, const Roster& roster, CandidateCounts& counts)
      : counts_(counts),
        entry_(fault.entry),
        period_{kStartOfRun, kNever},
        needs_only_one_(true),
        agents_(members_of_groups(fault.agents, roster)),
        role_(&role),
        options_(&fault.behaviour.options) {}

  /// Without `links`, all links count.
  Watch(const LinkFault& fault, std::optional<LinkScope> links, CandidateCounts& counts)
      : counts_(counts),
        entry_(fault.entry),
        period_{fault.from, fault.until},
        kinds_(fault.kinds),
        when_(fault.when),
        is_link_fault_(true),
        links_(std::move(links)) {
    counts_.first_ordinal = first_ordinal_of(when_);
  }

  /// True if no further event can change whether the fault could have acted.
  bool is_done() const { return has_acted_ || counts_.after > 0 || (needs_only_one_ && counts_.during > 0); }
  void stop_at_first() { needs_only_one_ = true; }
  void give_up() { counts_.is_complete = false; }

  void observe(const Event& event) {
    // A behaviour's report states only its intention, which may change nothing. That is no matter of candidates.
    for (const std::size_t entry : event.faults) has_acted_ = has_acted_ || entry == entry_;

    if (role_) {
      if (event.kind == EventKind::sent && has_agent(event.agent) && shows_role(event)) count(event.time, 1, kNobody);
    } else if (event.kind == EventKind::sent) {
      note_send(event);
    } else if (event.kind == EventKind::delivered || event.kind == EventKind::dropped) {
      note_arrival(event);
    } else if (event.kind != EventKind::emitted && takes_steps_ && has_agent(event.agent)) {
      count(event.time, 1, event.agent);
    }
  }

 private:
  bool selects_messages() const { return !kinds_.empty() || when_; }
  bool has_agent(AgentId id) const { return std::ranges::binary_search(agents_, id); }

  bool shows_role(const Event& sent) const {
    for (const Record* part = sent.record.get(); part; part = part->enclosed())
      if (role_->is_shown_by(*part, sent.agent, *options_)) return true;
    return false;
  }

  void note_send(const Event& event) {
    if (selects_messages()) {
      if (!is_or_encloses(*event.record, kinds_) || (when_ && !when_->matches(*event.record))) return;
      selected_.emplace(event.agent, event.message);
    }
    if (takes_sends_ && has_agent(event.agent)) count(event.time, std::uint64_t{event.copy} + 1, event.agent);
  }

  /// Only the arrivals show the receivers of a broadcast.
  void note_arrival(const Event& event) {
    if (selects_messages() && !selected_.contains({event.peer, event.message})) return;

    const bool is_delivered = event.kind == EventKind::delivered;
    if (takes_receipts_ && is_delivered && has_agent(event.agent)) count(event.time, 1, event.agent);

    if (!is_link_fault_ || event.peer == event.agent || event.peer == kNobody) return;
    const Duration latency(is_delivered ? static_cast<std::int64_t>(event.amount) : 0);
    if (!links_ || links_->covers_link(event.peer, event.agent)) count(event.time - latency, 1, event.peer);
  }

  /// `counter` is the agent among whose messages `nth` counts these.
  void count(Time time, std::uint64_t candidates, AgentId counter) {
    if (counts_.first_ordinal > 0) {
      by_agent_[counter] += candidates;
      counts_.most_of_one_agent = std::max(counts_.most_of_one_agent, by_agent_[counter]);
    }

    if (time < period_.from) {
      counts_.before += candidates;
    } else if (time < period_.until) {
      counts_.during += candidates;
    } else {
      counts_.after = 1;
    }
  }

  CandidateCounts& counts_;
  const std::uint32_t entry_;
  const TimeWindow period_;
  std::vector<const RecordType*> kinds_;
  std::optional<Moment> when_;
  /// The sender and the number of each message that has these kinds and this step. An arrival has no record.
  std::set<std::pair<AgentId, std::uint64_t>> selected_;
  std::map<AgentId, std::uint64_t> by_agent_;
  bool has_acted_ = false;
  bool needs_only_one_ = false;

  // These members describe a behaviour.
  std::vector<AgentId> agents_;
  bool takes_sends_ = false;
  bool takes_receipts_ = false;
  bool takes_steps_ = false;
  const AttackedRole* role_ = nullptr;
  const Value* options_ = nullptr;

  const bool is_link_fault_ = false;
  const std::optional<LinkScope> links_;
};

FaultCandidates::FaultCandidates(const Scenario& scenario, const Placement& placement, RunOptions& options) {
  if (has_generated_faults(scenario)) return;

  // A crash at a given time needs no message, and a limit on the bandwidth acts whatever its links carry.
  for (const BehaviourFault& fault : scenario.faults) {
    if (ends_process(fault.behaviour) && !fault.behaviour.options.find("when")) continue;

    open_.push_back(std::make_unique<Watch>(fault, counts_[fault.entry]));
    if (const std::optional<BehaviourFault> wider = with_rivals(fault, scenario))
      open_.emplace_back(std::make_unique<Watch>(*wider, counts_[entry_with_rivals(fault.entry)]))->stop_at_first();
    if (const AttackedRole* role = role_attacked_by(fault.behaviour))
      open_.push_back(std::make_unique<Watch>(fault, *role, scenario.roster, role_counts_[fault.entry]));
  }

  std::shared_ptr<const std::vector<std::uint32_t>> placed;
  for (const LinkFault& fault : scenario.link_faults) {
    if (fault.probability == Probability() || fault.rule.make({scenario.roster, Stream(0, "check")})->bandwidth())
      continue;

    if (!placed) placed = std::make_shared<const std::vector<std::uint32_t>>(placement.host_of_agent);
    const auto watch = [&](const LinkFault& watched, std::uint32_t entry) -> Watch& {
      std::optional<LinkScope> links;
      if (groups_with_unnamed_leader(watched).empty())
        links.emplace(watched, false, scenario.roster.size(), placement.hosts, placed);
      return *open_.emplace_back(std::make_unique<Watch>(watched, std::move(links), counts_[entry]));
    };
    watch(fault, fault.entry);
    if (const std::optional<LinkFault> wider = with_rivals(fault, scenario))
      watch(*wider, entry_with_rivals(fault.entry)).stop_at_first();
  }
  if (open_.empty()) return;

  options.observers.push_back(this);
  if (options.aside) return;  // Such a run writes a trace, which needs all events anyway.
  if (!options.interests_shrunk) options.interests_shrunk = &has_shrunk_;
  interests_shrunk_ = options.interests_shrunk;
}

FaultCandidates::~FaultCandidates() = default;

EventKinds FaultCandidates::interests() const {
  if (open_.empty()) return {};
  return {EventKind::sent,      EventKind::delivered, EventKind::dropped, EventKind::timer,
          EventKind::requested, EventKind::worked,    EventKind::emitted};
}

bool FaultCandidates::reads_record(const RecordType& kind) const {
  return is_kind_among<FaultInjected>(kind);
}

void FaultCandidates::observe(const Event& event) {
  if (open_.empty() || (event.kind == EventKind::emitted && !event.record->as<FaultInjected>())) return;

  comparisons_ += open_.size();
  for (const auto& watch : open_) watch->observe(event);
  std::erase_if(open_, [](const auto& watch) { return watch->is_done(); });

  if (comparisons_ > kComparisonsMost) {
    for (const auto& watch : open_) watch->give_up();
    open_.clear();
  }
  if (open_.empty()) *interests_shrunk_ = true;
}

CandidateCounts FaultCandidates::of(std::uint32_t entry) const {
  const auto found = counts_.find(entry);
  return found == counts_.end() ? CandidateCounts() : found->second;
}

std::string_view FaultCandidates::absent_role(const BehaviourFault& fault) const {
  const auto found = role_counts_.find(fault.entry);
  if (found == role_counts_.end() || !found->second.is_complete || found->second.during > 0) return {};
  return role_attacked_by(fault.behaviour)->messages;
}

}  // namespace conclave
