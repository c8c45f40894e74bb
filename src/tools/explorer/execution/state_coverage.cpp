#include "tools/explorer/execution/state_coverage.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "core/hash.hpp"
#include "core/random.hpp"
#include "simulator/scenario/groups/instances.hpp"
#include "tools/explorer/execution/schedule_runner.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

// Bounds that keep the number of features small, so that a new one means something.
constexpr std::size_t kContentsMax = 3;  ///< distinct events of one kind
constexpr std::size_t kRivalsMax = 3;    ///< competing values in one slot
constexpr std::uint64_t kSlotsMax = 2;   ///< later slots count as this one
constexpr int kAgentsCounted = 4;
constexpr std::size_t kNotableStepsMax = 128;  ///< notable steps of one agent

constexpr std::uint64_t combine(std::uint64_t hash, std::uint64_t value) {
  return mix(hash + 0x9e3779b97f4a7c15u) ^ value;
}

std::uint64_t size_of_set(AgentSet agents) {
  return static_cast<std::uint64_t>(std::min(std::popcount(agents), kAgentsCounted));
}

}  // namespace

StateFeature sending_feature(std::uint32_t tag) {
  return static_cast<StateFeature>(mix(tag) % kStateFeatures);
}

std::vector<std::uint32_t> instances_by_agent(const Scenario& scenario) {
  const InstanceFinder finder(scenario);
  const std::vector<Group>& groups = scenario.roster.groups();
  std::vector<std::uint32_t> numbers;
  for (std::size_t position = 0; position < groups.size(); position++) {
    const std::vector<FamilyInstance> all =
        finder.of(find_component(ProtocolKind::kName, groups[position].protocol)->family).all;
    const auto own = std::ranges::find_if(
        all, [&](const FamilyInstance& instance) { return std::ranges::binary_search(instance.groups, position); });

    std::size_t first = own == all.end() || own == all.begin() ? 0 : own->groups.front();
    // Replicas have a log of their own, even if a user's protocol makes their instances one.
    if (own != all.end() && own->name != groups[position].name &&
        traits_of(ProtocolKind::kName, groups[position].protocol).replica.quorum != QuorumRule::undeclared)
      first = position;
    numbers.insert(numbers.end(), groups[position].agents.count, static_cast<std::uint32_t>(first));
  }
  return numbers;
}

StateCoverage::StateCoverage(const Roster& roster, std::span<const std::uint32_t> instances)
    : roster_(roster),
      instances_(instances),
      agents_(roster.size()),
      next_numbers_(std::size_t{roster.size()} * roster.size()) {}

EventKinds StateCoverage::interests() const {
  return {EventKind::started, EventKind::restarted, EventKind::requested, EventKind::delivered,
          EventKind::timer,   EventKind::worked,    EventKind::sent,      EventKind::emitted};
}

void StateCoverage::observe(const Event& event) {
  if (event.kind == EventKind::emitted) return note_emitted(event);
  if (event.kind == EventKind::delivered) return begin_step(event, message_input(event));
  if (event.kind != EventKind::sent) return begin_step(event, static_cast<std::uint64_t>(event.kind));

  const Record& message = protocol_message(*event.record);
  const Meaning meaning = message.meaning();
  AgentState& state = agents_[index(event.agent)];
  if (state.sent.size() <= event.message) state.sent.resize(event.message + 1);
  state.sent[event.message] = {message.type->tag, meaning.view};
  state.view = std::max(state.view, meaning.view.value_or(0));

  note_output(event, *message.type, combine(meaning.view.value_or(0), meaning.slot.value_or(0)));
  if (!state.step.sent) state.step.sent = message.type;

  Senders& senders =
      senders_.try_emplace(message.type->tag, Senders{.first_view = meaning.view.value_or(0)}).first->second;
  senders.agents |= only(event.agent);
  senders.later_view = senders.later_view || meaning.view > senders.first_view;
}

ReachedStates StateCoverage::conclude() {
  for (AgentState& state : agents_) end_step(state);
  std::vector<StateFeature>& features = reached_.features;
  for (const auto& [tag, senders] : senders_) features.push_back(sending_feature(tag));
  std::ranges::sort(features);
  features.erase(std::unique(features.begin(), features.end()), features.end());
  std::ranges::stable_sort(reached_.steps, {}, &NotableStep::at);
  return std::move(reached_);
}

void StateCoverage::begin_step(const Event& event, std::uint64_t input) {
  AgentState& state = agents_[index(event.agent)];
  end_step(state);
  state.step = {event.time, event.agent, nullptr, combine(input, index(roster_.group_of(event.agent).agents.first))};
}

void StateCoverage::end_step(AgentState& state) {
  const std::uint64_t kind = state.step.kind = combine(state.step.kind, state.outputs);
  if (kind != state.previous) {
    reach(kind);
    if (reached_.conflict > 1) reach(combine(kind, reached_.conflict));
    // A step without output mostly changes nothing, and would multiply the pairs.
    if (state.outputs != 0) reach(combine(std::exchange(state.previous, kind), kind));
  }

  const std::uint64_t identity = combine(kind, std::exchange(state.subjects, 0));
  if (std::exchange(state.outputs, 0) == 0 || state.notable.size() == kNotableStepsMax ||
      std::ranges::find(state.notable, identity) != state.notable.end())
    return;
  state.notable.push_back(identity);
  reached_.steps.push_back(state.step);
}

std::uint64_t StateCoverage::message_input(const Event& event) {
  std::uint64_t& next = next_numbers_[std::size_t{index(event.agent)} * roster_.size() + index(event.peer)];
  const std::uint64_t order = event.copy > 0 ? 1 : event.message + 1 < next ? 2 : 0;
  next = std::max(next, event.message + 1);

  const std::vector<Sent>& sent = agents_[index(event.peer)].sent;
  const auto [tag, view] = event.message < sent.size() ? sent[event.message] : Sent{};
  const std::uint64_t own = agents_[index(event.agent)].view;
  const std::uint64_t age = !view || *view == own ? 0 : *view < own ? 1 : 2;
  return combine(tag, order * 3 + age);
}

void StateCoverage::note_output(const Event& event, const RecordType& kind, std::uint64_t subject) {
  AgentState& state = agents_[index(event.agent)];
  if (state.outputs == 0 || (event.kind == EventKind::sent && !state.step.sent)) state.step.at = event.time;
  state.outputs |= std::uint64_t{1} << kind.tag % 64 | std::uint64_t{1} << kind.tag / 64 % 64;
  state.subjects = combine(state.subjects, subject);
}

bool supports_checkpoint_or_leader(const Record& event) {
  const auto has_phase = [](const auto* said) {
    return said && (said->phase == "checkpoint" || said->phase == "election");
  };
  return has_phase(event.as<Voted>()) || has_phase(event.as<Certified>());
}

void StateCoverage::note_emitted(const Event& event) {
  const Record& record = *event.record;
  Finality& finality = agents_[index(event.agent)].step.finality;
  if (record.as<Certified>()) finality = std::max(finality, Finality::certificate);
  if (record.type->decision || record.as<Decided>()) finality = Finality::decision;

  const auto support = [&](const auto* said, Support level) {
    if (!said) return false;
    note_output(event, *record.type, combine(said->view, said->sequence));
    if (roster_.truthful(event.agent) && !supports_checkpoint_or_leader(record))
      note_support(event, said->sequence, said->view, said->digest, level);
    return true;
  };
  if (support(record.as<Proposed>(), Support::held) || support(record.as<Voted>(), Support::held) ||
      support(record.as<Certified>(), Support::certified) || support(record.as<Decided>(), Support::decided))
    return;

  const std::uint64_t hash = hash64(record.encode().bytes);
  note_output(event, *record.type, hash);

  const std::uint32_t instance = instances_[index(event.agent)];
  std::vector<EventContent>& contents = contents_[{instance, record.type->tag}];
  auto known = std::ranges::find(contents, hash, &EventContent::hash);
  if (known == contents.end() && contents.size() == kContentsMax) return;
  if (known == contents.end()) known = contents.insert(known, {hash, 0});
  known->agents |= only(event.agent);

  std::uint64_t feature = std::uint64_t{instance} << 32 | record.type->tag;
  for (const EventContent& content : contents) feature = combine(feature, size_of_set(content.agents));
  reach(feature);
}

void StateCoverage::note_support(const Event& event, std::uint64_t slot, std::uint64_t view, const Digest& digest,
                                 Support support) {
  if (digest == Digest()) return;  // a vote for no value

  const std::uint32_t instance = instances_[index(event.agent)];
  std::vector<Rival>& rivals = slots_[{instance, slot}];
  auto own = std::ranges::find(rivals, digest, &Rival::digest);
  if (own == rivals.end() && rivals.size() == kRivalsMax) return;
  if (own == rivals.end()) own = rivals.insert(own, {.digest = digest, .first_view = view});

  own->certified = own->certified || support == Support::certified;
  own->decided = own->decided || support == Support::decided;
  if (support == Support::held) {
    for (Rival& rival : rivals) rival.holders &= ~only(event.agent);
    own->holders |= only(event.agent);
    own->view = std::max(own->view, view);
  }

  std::uint64_t feature = std::uint64_t{instance} << 32 | std::min(slot, kSlotsMax);
  std::uint32_t conflict = rivals.size() > 1 ? 1 : 0;
  for (const Rival& rival : rivals) {
    const std::uint64_t standing = rival.decided ? 2 : rival.certified ? 1 : 0;
    feature = combine(feature, size_of_set(rival.holders) << 4 | standing << 2 |
                                   (rival.view > rival.first_view ? 2u : 0u) | (rival.view >= own->view ? 1u : 0u));
    if (&rival == &*own) continue;
    if (support != Support::held && rival.holders != 0 && rival.first_view >= own->first_view)
      conflict = std::max(conflict, 2u);
    if (standing > 0) conflict = 3;
  }

  reach(feature);
  if (conflict > reached_.conflict) raise_conflict(conflict, event.time);
}

void StateCoverage::raise_conflict(std::uint32_t degree, Time at) {
  reached_.conflict = degree;
  reached_.conflict_at = at;
  if (degree < 2) return;

  std::vector<std::uint64_t> facts;
  for (const auto& [tag, senders] : senders_) {
    facts.push_back(combine(tag, size_of_set(senders.agents) * 2 + senders.later_view));
    for (const std::uint64_t other : facts) reach(combine(combine(degree, other), facts.back()));
  }
}

void StateCoverage::reach(std::uint64_t hash) {
  const auto feature = static_cast<StateFeature>(mix(hash) % kStateFeatures);

  // Periodic traffic repeats a few features thousands of times.
  constexpr std::size_t kRecent = 8;
  const std::vector<StateFeature>& all = reached_.features;
  if (std::find(all.end() - static_cast<std::ptrdiff_t>(std::min(all.size(), kRecent)), all.end(), feature) ==
      all.end())
    reached_.features.push_back(feature);
}

}  // namespace conclave
