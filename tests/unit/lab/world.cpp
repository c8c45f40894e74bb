#include "unit/lab/world.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/faults/raw_bytes.hpp"

namespace conclave::lab {

namespace {

/// Agents whose keys the ring has room for. Keys are made when used.
constexpr std::size_t kAgentsMax = 1000;

}  // namespace

struct World::Work {
  std::optional<Transfer> transfer;  ///< what arrives when it completes
};

struct World::Agent : AgentHost {
  using AgentHost::AgentHost;

  std::map<WorkKey, Work> work;
  std::uint64_t sent = 0;
};

World::World() : keys_(std::make_unique<KeyRing>(SignatureScheme::ed25519, kSeed, kAgentsMax)) {}
World::~World() = default;

World::Agent& World::at(AgentId id) {
  return *agents_.at(index(id));
}

const World::Agent& World::at(AgentId id) const {
  return *agents_.at(index(id));
}

void World::add_group(const std::string& name, std::uint32_t count, std::vector<Component> stack) {
  if (roster_.find(name)) throw LabError(fmt::format("there are two groups `{}`", name));
  if (count == 0 || roster_.size() + count > kAgentsMax)
    throw LabError(fmt::format("a lab has 1 to {} agents", kAgentsMax));
  for (const AgentId id : roster_.add(name, count, stack.back().name)) {
    agents_.push_back(std::make_unique<Agent>(roster_, *keys_, kSeed, id, stack));
  }
}

void World::add_behaviour(AgentId id, Component behaviour) {
  std::vector<Component>& behaviours = at(id).behaviours;
  mark_behaviour(roster_, id, behaviour);
  behaviours.insert(behaviours.begin(), std::move(behaviour));
}

void World::start() {
  const AgentRange everyone{agent(0), roster_.size()};
  for (const AgentId id : everyone) at(id).build();
  started_ = true;
  for (const AgentId id : everyone) give(id, Start{}, fmt::format("{} starts", roster_.name(id)), false);
}

std::vector<PendingTimer> World::timers() const {
  std::vector<PendingTimer> pending;
  for (std::size_t i = 0; i < agents_.size(); i++)
    for (const auto& [key, timer] : agents_[i]->timers()) pending.push_back({timer.due, agent(i), key.second});
  std::sort(pending.begin(), pending.end());
  return pending;
}

std::vector<WorkKey> World::work_of(AgentId id) const {
  std::vector<WorkKey> keys;
  for (const auto& [key, work] : at(id).work) keys.push_back(key);
  return keys;
}

// What may happen.

void World::request(AgentId id, std::uint32_t payload_bytes) {
  const Request request = at(id).next_request(payload_bytes);
  give(id, request, fmt::format("{} is asked for request {}", roster_.name(id), request.number));
}

void World::deliver(Flight flight) {
  const std::string heading = describe(flight);
  const RecordPtr body = read_message(in_flight_.at(flight));
  in_flight_.erase(flight);
  if (!body) return note(heading + "\n  is undecodable and lost");
  give(flight.to, Message{flight.from, body}, heading);
}

void World::duplicate(Flight flight) {
  const RecordPtr body = in_flight_.at(flight);
  while (in_flight_.contains(flight)) flight.copy++;
  in_flight_.emplace(flight, body);
}

void World::corrupt(Flight flight, std::int64_t bit) {
  RawBytes raw = raw_bytes(*in_flight_.at(flight));
  const auto bits = static_cast<std::int64_t>(raw.bytes.content.size()) * 8;
  if (bit < -bits || bit >= bits) throw LabError(fmt::format("the message has {} bits, not {}", bits, bit));
  flip_bit(raw.bytes.content, static_cast<std::size_t>(bit < 0 ? bit + bits : bit));
  write(describe(flight));
  if (RecordPtr changed = read_message(share(std::move(raw)))) {
    // Texts leave out signatures and all but the beginning of digests.
    const bool alike = changed->text() == in_flight_.at(flight)->text();
    write("  becomes " + (alike ? "one that looks the same" : changed->text()));
    in_flight_[flight] = std::move(changed);
  } else {
    write("  becomes undecodable and is lost");
    in_flight_.erase(flight);
  }
}

void World::relay(Flight flight, AgentId by) {
  const RecordPtr body = in_flight_.at(flight);
  const Flight relayed{by, ++at(by).sent, flight.to};
  in_flight_.emplace(relayed, body);
  write(describe(relayed));
}

void World::fire(AgentId id, TimerKey key) {
  note(fmt::format("{} timer {} fires", roster_.name(id), key_text(key)));
  at(id).fire(0, now_, key, *this);
}

void World::finish(AgentId id, WorkKey key, bool completed) {
  const Work work = std::move(at(id).work.extract(key).mapped());
  give(id, WorkFinished{key, completed},
       fmt::format("{} work {} {}", roster_.name(id), key_text(key), completed ? "completes" : "fails"));
  if (completed && work.transfer) send(id, 0, {Recipients::one(work.transfer->to), work.transfer->body});
}

void World::restart(AgentId id) {
  at(id).work.clear();
  std::erase_if(in_flight_, [id](const auto& flight) { return flight.first.to == id; });
  note(fmt::format("{} restarts", roster_.name(id)));
  at(id).restart(now_, *this);
}

// One step and its effects.

void World::give(AgentId id, const Input& input, const std::string& heading, bool always) {
  if (always) note(heading);
  heading_if_effects_ = always ? "" : heading;
  at(id).step(0, now_, input, *this);
}

void World::stepped(AgentId, const Outbox& out) {
  if (const std::string heading = std::exchange(heading_if_effects_, {}); !heading.empty() && !out.empty())
    note(heading);
  if (out.spent() > Duration::zero()) note("  takes " + text(out.spent()));
}

void World::start_work(AgentId id, const Effect& work) {
  if (const auto* transfer = std::get_if<Transfer>(&work)) {
    at(id).work[transfer->key] = {*transfer};
    note(fmt::format("  begins work {}: {} bytes to {}", key_text(transfer->key), transfer->bytes,
                     roster_.name(transfer->to)));
  } else {
    const auto& compute = std::get<Compute>(work);
    at(id).work[compute.key] = {};
    note(fmt::format("  begins work {}: {} flops", key_text(compute.key), compute.flops));
  }
}

void World::send(AgentId from, AgentHost::Instance, const Send& effect) {
  const RecordPtr& body = effect.body;
  const std::uint64_t message = ++at(from).sent;
  std::vector<AgentId> receivers;
  effect.to.each(from, [&](AgentId receiver, std::uint32_t) {
    if (index(receiver) >= roster_.size())
      throw LabError(fmt::format("{} sends to agent {}, who does not exist", roster_.name(from), index(receiver)));
    receivers.push_back(receiver);
    in_flight_.emplace(Flight{from, message, receiver}, body);
  });
  note(fmt::format("  -> {}  {}", agent_names(receivers, roster_), body->text()));
}

void World::timer_set(AgentId, AgentHost::Instance, TimerKey key, const AgentHost::Timer& timer, bool replaced) {
  note(fmt::format("  sets timer {}{} for {}", key_text(key), replaced ? " again," : "", text(timer.due - now_)));
}

void World::timer_cancelled(AgentId, TimerKey key) {
  note(fmt::format("  cancels timer {}", key_text(key)));
}

void World::record(Event event) {
  quiet_ ? write(describe(event)) : write("  emits " + event.record->text());
  events_.push_back(std::move(event));
}

// The page.

void World::write(std::string_view line) {
  page_.append(line) += '\n';
}

void World::note(const std::string& line) {
  if (!quiet_) write(line);
}

std::string World::describe(Flight flight) const {
  return fmt::format("{} -> {}  {}", roster_.name(flight.from), roster_.name(flight.to), in_flight_.at(flight)->text());
}

std::string World::describe(const Event& event) const {
  return fmt::format("{} emits {}", roster_.name(event.agent), event.record->text());
}

std::string World::stack_text(AgentId id) const {
  std::string text;
  for (const auto& part : {at(id).behaviours, at(id).stack})
    for (const Component& component : part) text += (text.empty() ? "" : " + ") + component.name;
  return text;
}

}  // namespace conclave::lab
