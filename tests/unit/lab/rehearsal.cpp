#include "unit/lab/rehearsal.hpp"

#include <algorithm>
#include <array>

#include "core/faults/raw_bytes.hpp"
#include "core/stake.hpp"
#include "simulator/run/judge/checker_set.hpp"

namespace conclave::lab {

namespace {

constexpr std::size_t kAgentsMax = 2000;

}  // namespace

struct Rehearsal::Agent : AgentHost {
  using AgentHost::AgentHost;

  Sides sides;  ///< of twins
  std::uint64_t epoch = 0;
};

Rehearsal::Rehearsal(std::uint64_t seed)
    : keys_(std::make_unique<KeyRing>(SignatureScheme::modelled, seed, kAgentsMax)),
      random_(Stream(seed, "network")),
      seed_(seed),
      network_([](const Letter&, Random&) { return std::vector{kHop}; }) {}

Rehearsal::~Rehearsal() = default;

AgentRange Rehearsal::add(const std::string& group, std::uint32_t count, std::string_view stack) {
  std::vector<Component> components;
  for (const std::string& part : split(stack, ',')) components.push_back(parse_component(part));
  const AgentRange added = roster_.add(group, count, components.back().name);
  for (const AgentId id : added) {
    agents_.push_back(std::make_unique<Agent>(roster_, *keys_, seed_, id, components));
    for (auto part = components.begin(); part != std::prev(components.end()); ++part)
      if (BehaviourCatalog::has(part->name)) mark_behaviour(roster_, id, *part);
  }
  return added;
}

void Rehearsal::set_stake(AgentRange group, const std::vector<std::uint64_t>& weights) {
  roster_.set_stake(static_cast<std::size_t>(&roster_.group_of(group.first) - roster_.groups().data()),
                    std::make_shared<const Stake>(weights));
}

void Rehearsal::misbehave(AgentId id, std::string_view behaviours) {
  std::vector<Component> around;
  for (const std::string& part : split(behaviours, ',')) around.push_back(parse_component(part));
  std::vector<Component>& stack = agents_.at(index(id))->stack;
  stack.insert(stack.begin(), around.begin(), around.end());
  for (const Component& behaviour : around) mark_behaviour(roster_, id, behaviour);
}

void Rehearsal::make_twins(AgentId id, Duration period) {
  make_twins(id, [this, id, period](std::size_t self, const Letter& letter) {
    const AgentId peer = letter.from == id ? letter.to : letter.from;
    const auto now = static_cast<std::uint64_t>((now_ - kStartOfRun) / period);
    const std::uint64_t side = Stream(seed_, "twins").child(index(id)).child(index(peer)).at(now) % 5;
    return side == 0 || side % 2 == self;  // with both, now and then
  });
}

void Rehearsal::make_twins(AgentId id, Sides sides) {
  Agent& agent = *agents_.at(index(id));
  agent.sides = std::move(sides);
  roster_.mark_faulty(id);
}

void Rehearsal::start() {
  for (const auto& agent : agents_) agent->build(agent->sides ? 2 : 1);
  for (const auto& agent : agents_)
    for (std::size_t self = 0; self < agent->instances(); self++) agent->step(self, now_, Start{}, *this);
}

void Rehearsal::request(AgentId id) {
  Agent& agent = *agents_.at(index(id));
  agent.step(0, now_, agent.next_request(0), *this);
}

void Rehearsal::restart(AgentId id) {
  Agent& agent = *agents_.at(index(id));
  agent.epoch++;
  agent.restart(now_, *this);
}

void Rehearsal::run_until(Time end) {
  while (!pending_.empty() && pending_.begin()->first.first <= end) {
    const auto [place, occurrence] = std::pair(pending_.begin()->first, std::move(pending_.begin()->second));
    pending_.erase(pending_.begin());
    now_ = place.first;
    Agent& agent = *agents_[index(occurrence.agent)];
    if (!occurrence.body) {
      const auto timer = agent.timers().find({occurrence.self, occurrence.timer});
      if (timer != agent.timers().end() && timer->second.serial == occurrence.serial)
        agent.fire(occurrence.self, now_, occurrence.timer, *this);
    } else if (occurrence.epoch == agent.epoch) {
      const RecordPtr body = read_message(occurrence.body);
      if (!body) continue;  // bytes that are no message
      const Letter letter{occurrence.from, occurrence.agent, *body, occurrence.sent};
      if (look_) look_(letter);
      if (keeps_messages_) {
        events_.push_back({.time = occurrence.sent,
                           .agent = occurrence.from,
                           .kind = EventKind::sent,
                           .peer = occurrence.agent,
                           .message = ++delivered_,
                           .type = body->type,
                           .record = body});
        events_.push_back({.time = now_,
                           .agent = occurrence.agent,
                           .kind = EventKind::delivered,
                           .peer = occurrence.from,
                           .message = delivered_,
                           .type = body->type});
      }
      for (std::size_t self = 0; self < agent.instances(); self++)
        if (!agent.sides || agent.sides(self, letter)) agent.step(self, now_, Message{occurrence.from, body}, *this);
    }
  }
  now_ = end;
}

Verdict Rehearsal::verdict(std::string_view checker, Time heal_at) const {
  const RunFacts facts{
      .roster = roster_, .seed = seed_, .heal_at = heal_at, .stop_at = now_, .signatures = SignatureScheme::modelled};
  const std::array checks{choose<CheckerCatalog>(parse_component(checker), facts)};
  CheckerSet checkers(checks, facts);
  checkers.replay(events_);
  return checkers.conclude({.at = now_, .interrupted = false}).front().reported();
}

void Rehearsal::send(AgentId from, AgentHost::Instance self, const Send& effect) {
  const Sides& sides = agents_[index(from)]->sides;
  effect.to.each(from, [&](AgentId to, auto) {
    if (!sides || sides(self, {from, to, *effect.body, now_})) post(from, to, effect.body);
  });
}

void Rehearsal::timer_set(AgentId id, AgentHost::Instance self, TimerKey key, const AgentHost::Timer& timer, bool) {
  pending_.emplace(std::pair(timer.due, asked_++),
                   Occurrence{.agent = id, .self = self, .timer = key, .serial = timer.serial});
}

void Rehearsal::start_work(AgentId, const Effect&) {
  throw LabError("a rehearsal has no hosts to compute on or to transfer between");
}

void Rehearsal::post(AgentId from, AgentId to, const RecordPtr& body) {
  sent_[body->type->name]++;
  for (const Duration delay : network_({from, to, *body, now_}, random_)) {
    pending_.emplace(
        std::pair(now_ + delay, asked_++),
        Occurrence{.agent = to, .epoch = agents_.at(index(to))->epoch, .from = from, .body = body, .sent = now_});
  }
}

}  // namespace conclave::lab
