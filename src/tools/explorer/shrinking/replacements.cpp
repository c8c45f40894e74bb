#include "tools/explorer/shrinking/replacements.hpp"

#include <algorithm>
#include <bit>
#include <set>
#include <utility>

#include "core/faults/fault_traits.hpp"
#include "tools/explorer/execution/schedule_runner.hpp"
#include "tools/explorer/generation/timed_faults.hpp"

namespace conclave {

namespace {

// The chances of a proposal.
constexpr Chance kStartsAfresh = 35, kMovesToStep = 60, kTwoAfresh = 50, kScenarioSeed = 50, kMergesAnother = 60,
                 kMergesOnlyRelated = 75, kDropsAnother = 20;
// The chances of each widening.
constexpr Chance kAllKinds = 45, kAllSenders = 20, kAllReceivers = 20, kSinceStart = 20, kLastsLonger = 30,
                 kLastsUntilHealed = 15, kSwapsLossAndDelay = 20, kOtherDelay = 25, kOfOneAgent = 30,
                 kLengthOfTimer = 50, kMoreLosePower = 50;

}  // namespace

std::vector<Time> first_steps(const ExecutionLog& log, Duration hop) {
  constexpr std::size_t kStepsMax = 32;
  std::vector<Time> times;
  for (const Event& event : log.events())
    if ((event.kind == EventKind::sent || event.kind == EventKind::emitted) && times.size() < kStepsMax &&
        (times.empty() || event.time > times.back() + hop / 2))
      times.push_back(event.time);
  return times;
}

void Replacements::Reach::include(const Reach& other) {
  senders |= other.senders;
  receivers |= other.receivers;
  if (other.kinds.empty()) kinds.clear();
  for (const RecordType* kind : other.kinds)
    if (!kinds.empty() && std::ranges::count(kinds, kind) == 0) kinds.push_back(kind);
  first = std::min(first, other.first);
  last = std::max(last, other.last);
  delay = std::max(delay, other.delay);
}

bool Replacements::Reach::covers(const Reach& other) const {
  if (!other.of_link || other.first < first || other.last > last) return false;
  if (!of_link) return other.senders == senders || other.receivers == senders;
  const auto has = [this](const RecordType* kind) { return std::ranges::count(kinds, kind) > 0; };
  return other.act == act && (other.senders & ~senders) == 0 && (other.receivers & ~receivers) == 0 &&
         (kinds.empty() || std::ranges::all_of(other.kinds, has));
}

Replacements::Replacements(FaultTrials& trials, FaultCase failing, const Adversary& model, Random& random)
    : Sampler(random),
      scenario_(trials.scenario()),
      model_(model),
      hop_(positive_hop(trials.hop())),
      failing_(std::move(failing)) {
  const auto log = trials.log(failing_);
  intricacy_.faults = failing_.faults.size();
  for (std::size_t i = 0; i < failing_.faults.size(); i++) {
    if (failing_.faults[i].find("link")) {
      add_link_fault(i, *log);
    } else {
      add_behaviour(i, *log);
    }
  }
}

void Replacements::add_link_fault(std::size_t entry, const ExecutionLog& log) {
  using Act = Deviation::Act;
  const std::vector<AffectedCopy> copies = affected_copies(log, {entry});
  if (copies.empty()) return;

  for (const AffectedCopy& copy : copies) {
    const Event& sent = log.events()[copy.sending];
    Reach one{entry,
              copy.fate.lost         ? Act::lose
              : copy.fate.copies > 0 ? Act::duplicate
                                     : Act::delay,
              only(sent.agent),
              only(copy.to),
              {},
              sent.time,
              sent.time,
              std::max(copy.fate.delay, copy.fate.gap)};
    if (!is_stream_packet(*sent.record)) one.kinds = {protocol_message(*sent.record).type};
    if (&copy == &copies.front()) {
      reaches_.push_back(one);
    } else {
      reaches_.back().include(one);
    }
  }

  const Value& fault = failing_.faults[entry];
  const bool random = log.effects_of(entry)->random;
  intricacy_.packets += reaches_.back().kinds.empty() && (random || fault.find("when") || fault.find("kinds"));
  intricacy_.scattered += random || has_scattered_ordinals(fault);
}

void Replacements::add_behaviour(std::size_t entry, const ExecutionLog& log) {
  const Value& fault = failing_.faults[entry];
  const BenignFault kind = benign_fault(fault.find("behaviour")->text);
  const Time begins = first_effect(failing_.faults, entry, log, scenario_.roster);
  AgentSet agents = 0;
  for (const AgentId id : agents_of_fault(fault, scenario_.roster)) agents |= only(id);
  if ((kind != BenignFault::restart && kind != BenignFault::pause) || begins == kNever || agents == 0) return;

  const Deviation::Act act = kind == BenignFault::pause ? Deviation::Act::pause
                             : traits_of(BehaviourKind::kName, fault.find("behaviour")->text).fault.controls_disk
                                 ? Deviation::Act::power_failure
                                 : Deviation::Act::restart;
  reaches_.push_back({entry,
                      act,
                      agents,
                      agents,
                      {},
                      begins,
                      std::max(begins, end_of_fault(fault, begins).value_or(begins)),
                      {},
                      false});
}

std::size_t Replacements::room() const {
  return reaches_.empty() ? 0 : reaches_.size() - 1 + intricacy_.packets + intricacy_.scattered;
}

std::optional<FaultCase> Replacements::propose(const std::vector<Time>& starts) {
  FaultCase proposed{{}, failing_.seed};
  std::vector<Reach> added;
  std::set<std::size_t> removed;
  const bool afresh = chance(kStartsAfresh);
  if (afresh && chance(kScenarioSeed)) proposed.seed = scenario_.seed;

  for (int left = afresh && reaches_.size() > 2 && chance(kTwoAfresh) ? 2 : 1; left > 0; left--) {
    Reach merged = any(reaches_);
    removed.insert(merged.entry);
    while (chance(kMergesAnother)) {
      const Reach& other = any(reaches_);
      const bool related = (other.senders & merged.senders) != 0 || (other.receivers & merged.receivers) != 0;
      if (!related && chance(kMergesOnlyRelated)) continue;
      merged.include(other);
      removed.insert(other.entry);
    }

    Reach& wider = added.emplace_back(widened(std::move(merged)));
    if (!afresh || starts.empty() || !chance(kMovesToStep)) continue;
    const Duration length = wider.last - wider.first;
    wider.first = any(starts);
    wider.last = wider.first + length;
  }

  for (const Reach& each : reaches_)
    if (afresh || added.front().covers(each)) removed.insert(each.entry);
  if (chance(kDropsAnother)) removed.insert(any(reaches_).entry);
  for (std::size_t i = 0; i < failing_.faults.size(); i++)
    if (!removed.contains(i)) proposed.faults.push_back(failing_.faults[i]);

  for (const Reach& each : added) {
    // Another behaviour may have spent the budget of faulty agents.
    const auto is_behaviour = [](const Value& fault) { return fault.find("behaviour") != nullptr; };
    const std::optional<Value> fault = fault_for(each);
    if (!fault || (each.act == Deviation::Act::crash && std::ranges::any_of(proposed.faults, is_behaviour)))
      return std::nullopt;
    proposed.faults.push_back(*fault);
  }
  return proposed;
}

Replacements::Reach Replacements::widened(Reach reach) {
  using Act = Deviation::Act;
  if (chance(kSinceStart)) reach.first = kStartOfRun;
  if (chance(kLastsLonger)) reach.last += draw_length(reach);
  if (chance(kLastsUntilHealed)) reach.last = model_.heal_at;

  if (!reach.of_link || chance(kOfOneAgent)) {
    if (reach.of_link || chance(kOfOneAgent))
      reach.act = any(std::vector{Act::part, Act::part, Act::part, Act::pause, Act::pause, Act::restart, Act::crash});
    if (reach.act != Act::power_failure) reach.senders = only(member_of(reach.senders | reach.receivers));
    if (reach.act == Act::power_failure && chance(kMoreLosePower)) reach.senders |= some(model_.with_disk);
    reach.last += std::exchange(reach.delay, {});
    reach.of_link = false;
    return reach;
  }

  if (chance(kAllKinds)) reach.kinds.clear();
  if (chance(kAllSenders)) reach.senders = everybody(scenario_.roster);
  if (chance(kAllReceivers)) reach.receivers = everybody(scenario_.roster);
  if (chance(kSwapsLossAndDelay)) reach.act = reach.act == Act::lose ? Act::delay : Act::lose;
  if (reach.delay == Duration::zero() || chance(kOtherDelay)) reach.delay = draw_length(reach);
  if (reach.act == Act::lose) reach.delay = {};
  return reach;
}

/// Draws a multiple of half a timer, or the time until another fault is over.
Duration Replacements::draw_length(const Reach& reach) {
  constexpr std::uint64_t kHalvesMax = 4;
  if (!model_.timeouts.empty() && chance(kLengthOfTimer)) {
    const auto halves = static_cast<std::int64_t>(1 + random_.below(kHalvesMax));
    return any(model_.timeouts) / 2 * halves;
  }
  const Reach& other = any(reaches_);
  return std::max({other.last + other.delay - reach.last, other.delay, hop_});
}

/// Returns the entry for a reach, unless it is outside the fault model. Its period has half a hop to spare at both
/// ends, and no digits below a hundredth of a hop.
std::optional<Value> Replacements::fault_for(const Reach& reach) const {
  Duration unit(1);
  while (unit * 100 <= hop_) unit *= 10;
  const auto rounded_down = [unit](Time time) { return time - (time - kStartOfRun) % unit; };
  const Time at = rounded_down(std::max(reach.first - hop_ / 2, kStartOfRun)),
             until = rounded_down(reach.last + hop_ / 2);

  Deviation fault{.act = reach.act,
                  .others = reach.of_link ? reach.receivers : reach.senders,
                  .at = at,
                  .by = reach.delay,
                  .until = until};
  if (reach.of_link && !reach.kinds.empty()) fault.kind = reach.kinds.front();
  if (fault.timed()) {
    fault.agent = agent(static_cast<std::size_t>(std::countr_zero(reach.senders)));
    fault.at = rounded_down(after_sending(reach.first, hop_));
    fault.by = until - fault.at;
    fault.nth = {0};
  }

  Schedule alone{fault};
  model_.confine(alone, hop_);
  if (alone.empty()) return std::nullopt;
  if (fault.of_link()) alone.front().until = std::min(alone.front().until, model_.heal_at);

  Value entry = as_faults(alone, scenario_, false).items.front();
  if (!reach.of_link) return entry;
  if (reach.senders != everybody(scenario_.roster))
    entry.entries.insert(entry.entries.begin() + 1, {"senders", {}, selection_of(reach.senders, scenario_.roster)});
  for (std::size_t i = 1; i < reach.kinds.size(); i++)
    entry.find("kinds")->items.push_back(Value::scalar(std::string(reach.kinds[i]->name)));
  return entry;
}

}  // namespace conclave
