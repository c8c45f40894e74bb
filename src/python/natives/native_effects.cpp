// Functions of `_conclave` for a step: messages, timers, work, events and signatures.

#include "python/natives/native_effects.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/disk.hpp"
#include "core/user_error.hpp"
#include "core/work/run_end.hpp"
#include "python/context.hpp"
#include "python/cpython/native.hpp"
#include "python/declarations/records.hpp"
#include "python/library.hpp"
#include "python/natives/timer_labelling.hpp"

namespace conclave::python {

namespace {

const Signature& required_signature(const Record& record) {
  if (const Signature* signature = signature_field(record)) return *signature;
  throw UserError(fmt::format("`{}` has no signature: declare it with `signed=True`", record.type->name));
}

void multicast_message(Py receivers, Py message) {
  std::vector<AgentId> to;
  for (const Object& receiver : elements_of(receivers)) to.push_back(receiver_of(receiver.get()));
  std::sort(to.begin(), to.end());
  to.erase(std::unique(to.begin(), to.end()), to.end());
  Context& step = current_step();
  step.multicaster.send(step.self, std::move(to), outgoing_record(message), *step.out);
}

Duration delay_of(Py seconds) {
  const auto delay = as<Duration>(seconds);
  return delay >= Duration::zero() ? std::min(delay, kLongestDuration) : throw UserError("a delay cannot be negative");
}

/// The first two arguments are its name and its id.
template <class Key>
Key key_of(Arguments given) {
  return {.name = as<std::uint32_t>(given[0]), .layer = current_step().layer, .id = as<std::uint64_t>(given[1])};
}

Outbox& outbox_for_work() {
  Context& step = current_step();
  if (step.component->uses_host) return *step.out;
  throw UserError("to compute or transfer, a protocol must be declared with `uses_host=True`");
}

Disk current_disk() {
  Context& step = current_step();
  return {*step.view, *step.out};
}

/// The loader checks the flag, so that it can reject recovery from disk for a protocol that stores nothing.
Disk disk_for_writing() {
  if (current_step().component->has_flag("persists")) return current_disk();
  throw UserError("to write to its disk, a protocol must be declared with `persists=True`");
}

void compact_disk(Py snapshot) {
  std::vector<RecordPtr> records;
  for (const Object& record : elements_of(snapshot)) records.push_back(outgoing_record(record.get()));
  disk_for_writing().compact(std::move(records));
}

LayerPassage& current_passage() {
  LayerPassage* passage = current_step().passage;
  return passage ? *passage : throw UserError("only a layer or a behaviour can pass a message on");
}

const bool registered =
    add_native<2>("send",
                  [](Arguments given) {
                    const AgentId to = receiver_of(given[0]);
                    current_step().out->send(to, outgoing_record(given[1]));
                  }) &&
    add_native<1>("broadcast",
                  [](Arguments given) {
                    Context& step = current_step();
                    step.out->broadcast(step.view->peers, outgoing_record(given[0]));
                  }) &&
    add_native<2>("multicast", [](Arguments given) { multicast_message(given[0], given[1]); }) &&
    add_native<1>("emit", [](Arguments given) { current_step().out->put(Emit{outgoing_record(given[0])}); }) &&
    add_native<3>(
        "set_timer",
        [](Arguments given) { current_step().out->set_timer(key_of<TimerKey>(given), delay_of(given[2])); }) &&
    add_native<4>("set_named_timer",
                  [](Arguments given) {
                    const auto key = key_of<TimerKey>(given);
                    current_step().out->set_timer(key, delay_of(given[2]));
                    label_timer_by_key(key, given[3]);
                  }) &&
    add_native<0>("end_run", [](Arguments) { current_step().out->emit(RunEndRequested{}); }) &&
    add_native<2>("cancel_timer", [](Arguments given) { current_step().out->cancel_timer(key_of<TimerKey>(given)); }) &&
    add_native<1>("spend", [](Arguments given) { current_step().out->spend(delay_of(given[0])); }) &&
    add_native<3>(
        "compute",
        [](Arguments given) { outbox_for_work().compute(key_of<WorkKey>(given), as<std::uint64_t>(given[2])); }) &&
    add_native<5>("transfer",
                  [](Arguments given) {
                    outbox_for_work().transfer(key_of<WorkKey>(given), receiver_of(given[2]),
                                               as<std::uint64_t>(given[3]), outgoing_record(given[4]));
                  }) &&
    add_native<2>("cancel_work", [](Arguments given) { current_step().out->cancel_work(key_of<WorkKey>(given)); }) &&
    add_native<0>("has_disk", [](Arguments) { return static_cast<bool>(current_disk()); }) &&
    add_native<0>("disk_records", [](Arguments) { return std::uint64_t{current_disk().records()}; }) &&
    add_native<0>("disk_restarts", [](Arguments) { return current_disk().restarts(); }) &&
    add_native<1>("disk_write", [](Arguments given) { disk_for_writing().write(outgoing_record(given[0])); }) &&
    add_native<1>("disk_compact", [](Arguments given) { compact_disk(given[0]); }) &&
    add_native<0>("disk_barrier", [](Arguments) { current_disk().barrier(); }) &&
    add_native<2>("disk_sync", [](Arguments given) { return current_disk().sync(key_of<WorkKey>(given)); }) &&
    add_native<2>("send_unheld",
                  [](Arguments given) {
                    current_disk().send_unheld(Recipients::one(receiver_of(given[0])), outgoing_record(given[1]));
                  }) &&
    add_native<1>("emit_held", [](Arguments given) { current_disk().emit_held(outgoing_record(given[0])); }) &&
    add_native<1>("sign", [](Arguments given) { return sign_message(given[0]); }) &&
    add_native<2>("verify",
                  [](Arguments given) {
                    const RecordPtr record = known_record(given[0]);
                    return current_step().view->crypto.verify(*record, required_signature(*record),
                                                              as<AgentId>(given[1]));
                  }) &&
    add_native<2>("deliver",
                  [](Arguments given) { current_passage().deliver(receiver_of(given[0]), known_record(given[1])); }) &&
    add_native<1>("forward", [](Arguments given) { current_passage().forward(outgoing_record(given[0])); });

}  // namespace

AgentId receiver_of(Py object) {
  const auto number = as<std::int64_t>(object);
  const std::uint32_t agents = current_step().roster->size();
  if (number >= 0 && number < agents) return agent(static_cast<std::size_t>(number));
  throw UserError(fmt::format("there is no agent {}: the ids are 0 to {}", number, agents - 1));
}

RecordPtr outgoing_record(Py object) {
  Context& step = current_step();
  if (RecordPtr known = unchanged_record(object)) return known;
  std::shared_ptr<DeclaredRecord> record = declared_from_python(object);
  if (!record) return known_record(object);
  if (const DeclaredKind& kind = record->kind(); kind.signed_on_send && kind.signature_field) {
    auto& signature = std::get<Signature>(record->values[*kind.signature_field].content);
    if (signature == Signature()) step.view->crypto.sign(*record, signature);
  }
  return record;
}

Object sign_message(Py object) {
  Context& step = current_step();
  const RecordPtr given = known_record(object);
  const std::shared_ptr<Record> copy = given->type->make(given.get());
  step.view->crypto.sign(*copy, const_cast<Signature&>(required_signature(*copy)));
  step.last_signed = {to_python(copy), copy};
  return step.last_signed.object;
}

}  // namespace conclave::python
