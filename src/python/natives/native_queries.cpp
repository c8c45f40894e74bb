// Functions of `_conclave` that have no effects: time, randomness, the roster, and records of built-in kinds.

#include <fmt/format.h>

#include <bit>

#include "core/clock.hpp"
#include "core/diagnostics.hpp"
#include "core/disk.hpp"
#include "core/overlay.hpp"
#include "core/record_names.hpp"
#include "core/stake.hpp"
#include "core/user_error.hpp"
#include "python/context.hpp"
#include "python/cpython/native.hpp"
#include "python/declarations/records.hpp"
#include "python/guards/clock_readings.hpp"
#include "python/library.hpp"

namespace conclave::python {

namespace {

const Roster& current_roster() {
  const Context* context = ContextScope::current();
  return context && context->roster ? *context->roster : throw UserError("the agents are not known here");
}

AgentId existing_agent(Py object) {
  const auto id = as<AgentId>(object);
  if (index(id) < current_roster().size()) return id;
  throw UserError(fmt::format("there is no such agent: the ids are 0 to {}", current_roster().size() - 1));
}

std::vector<std::string> names_of_groups() {
  std::vector<std::string> names;
  for (const Group& group : current_roster().groups()) names.push_back(group.name);
  return names;
}

AgentRange group_named(const std::string& name) {
  if (const Group* group = current_roster().find(name)) return group->agents;
  throw UserError(fmt::format("there is no group `{}`; {}", name, suggestion(name, names_of_groups())));
}

Time current_time() {
  const Context* context = ContextScope::current();
  return context ? context->now.value_or(kStartOfRun) : kStartOfRun;
}

/// Null outside the step of a protocol or a layer.
const View* current_view() {
  const Context* context = ContextScope::current();
  return context ? context->view : nullptr;
}

/// It includes the time that a busy wait has taken in this step.
Time read_clock(Time (*clock)(const View&)) {
  const View* view = current_view();
  return view ? clock(*view) + (current_time() - view->now) : current_time();
}

Time monotonic_reading() {
  note_clock_reading();
  return current_time();
}

Time wall_reading() {
  note_clock_reading();
  return read_clock(&wall_time);
}

std::vector<RecordPtr> recovered_records() {
  const View* view = current_view();
  if (!view || !view->disk) return {};
  const std::span<const RecordPtr> records = view->disk->recovered();
  return {records.begin(), records.end()};
}

std::vector<AgentId> neighbours_of(AgentId id) {
  const Overlay* overlay = overlay_of(current_roster(), id);
  if (!overlay) throw UserError(fmt::format("the group `{}` has no `overlay`", current_roster().group_of(id).name));
  const std::span<const AgentId> neighbours = overlay->neighbours(id);
  return {neighbours.begin(), neighbours.end()};
}

std::uint64_t stake_of(AgentId id) {
  const Group& group = current_roster().group_of(id);
  return Stake(group).weight(group.agents.rank(id));
}

std::uint64_t current_seed() {
  const Context* context = ContextScope::current();
  if (!context || !context->component) throw UserError("the seed is only known during a run");
  return context->component->library.seed();
}

std::uint64_t draw_word() {
  Context* context = ContextScope::current();
  return context ? context->random->next() : 0;
}

/// Returns None unless the running instance has seeded a generator.
Object seeded_generators() {
  const Context* context = ContextScope::current();
  return context && context->seeded_generators && *context->seeded_generators ? *context->seeded_generators : none();
}

void keep_seeded_generators(Py generators) {
  const Context* context = ContextScope::current();
  if (context && context->seeded_generators) *context->seeded_generators = Object::borrow(generators);
}

/// The running component's stream. It is null while a module is imported, and if a seeded generator may replace it.
Random* component_random() {
  const Context* context = ContextScope::current();
  if (!context || !context->component) return nullptr;
  return context->seeded_generators && *context->seeded_generators ? nullptr : context->random;
}

Object general_stream() {
  return Object::own(api.PyImport_ImportModule("conclave._stdlib._randomness"))["general_stream"];
}

Object random_float() {
  Random* random = component_random();
  return random ? to_python(static_cast<double>(random->next() >> 11) * 0x1p-53) : general_stream()["random"]();
}

/// Rejection sampling of the leading bits, which gives the same numbers as Python's own method.
Object random_below(Py bound) {
  Random* random = component_random();
  const std::int64_t limit = random && bound->type == api.PyLong_Type ? api.PyLong_AsLongLong(bound) : 0;
  if (limit <= 0) {
    api.PyErr_Clear();
    return general_stream()["_randbelow"](Object::borrow(bound));
  }
  for (const int unused_bits = std::countl_zero(static_cast<std::uint64_t>(limit));;)
    if (const auto drawn = static_cast<std::int64_t>(random->next() >> unused_bits); drawn < limit)
      return to_python(drawn);
}

/// Calls a function with a random stream of its own, so that it takes nothing from the current agent's.
Object call_detached(Py function) {
  Random random(Stream(0, "python import"));
  Context context{.random = &random};
  const ContextScope scope(context);
  return Object::borrow(function)();
}

const Context& current_observer() {
  const Context* context = ContextScope::current();
  return context && context->faults ? *context : throw UserError("this is only possible in a checker or an outcome");
}

Object place_of_event() {
  const Event* event = current_observer().event;
  if (!event) return none();
  return to_python(
      std::vector<Object>{to_python(nanoseconds(event->time)), to_python(event->agent), to_python(event->number)});
}

const RecordType& built_in_type(const std::string& name) {
  const RecordType* type = find_record_type(name);
  if (type && !DeclaredKind::of(*type)) return *type;
  if (const RecordType* yielded = find_built_in_record_type(name)) return *yielded;
  throw UserError(fmt::format("there is no built-in kind `{}`; {}", name, suggestion(name, record_type_names())));
}

/// A handle of a new record: a copy of `like` unless that is None, with the values of a dict.
Object make_built_in(const std::string& name, Py like, Py values) {
  const RecordType& type = built_in_type(name);
  const auto original = as<RecordPtr>(like);
  std::shared_ptr<Record> record = type.make(original && original->type == &type ? original.get() : nullptr);
  fields_from_python(values, *record);
  return handle_of(std::move(record));
}

std::vector<std::string> names_of_fields(const RecordType& type) {
  std::vector<std::string> names;
  FieldCallback collect([&](std::string_view name, FieldReference) { names.emplace_back(name); });
  type.show(*type.make(nullptr), collect);
  return names;
}

Object read_field(Py record, const std::string& name) {
  const RecordPtr held = known_record(record);
  const FieldReference field = find_field(const_cast<Record&>(*held), name);
  if (field.address) return field_to_python(field);
  if (lacks_optional_part(*held, name)) return none();
  throw UserError(fmt::format("no field `{}`", name));
}

const bool registered =
    add_native<0>("now", [](Arguments) { return monotonic_reading(); }) &&
    add_native<0>("now_ns", [](Arguments) { return nanoseconds(monotonic_reading()); }) &&
    add_native<0>("wall", [](Arguments) { return wall_reading(); }) &&
    add_native<0>("wall_ns", [](Arguments) { return nanoseconds(wall_reading()); }) &&
    add_native<0>("true_ns", [](Arguments) { return nanoseconds(read_clock(&true_time)); }) &&
    add_native<0>("recovered", [](Arguments) { return recovered_records(); }) &&
    add_native<1>("neighbours", [](Arguments given) { return neighbours_of(existing_agent(given[0])); }) &&
    add_native<1>("stake", [](Arguments given) { return stake_of(existing_agent(given[0])); }) &&
    add_native<0>("run_seed", [](Arguments) { return current_seed(); }) &&
    add_native<0>("draw", [](Arguments) { return draw_word(); }) &&
    add_native<0>("random_float", [](Arguments) { return random_float(); }) &&
    add_native<1>("random_below", [](Arguments given) { return random_below(given[0]); }) &&
    add_native<0>("seeded_generators", [](Arguments) { return seeded_generators(); }) &&
    add_native<1>("keep_seeded_generators", [](Arguments given) { keep_seeded_generators(given[0]); }) &&
    add_native<1>("detached", [](Arguments given) { return call_detached(given[0]); }) &&
    add_native<0>("in_run", [](Arguments) { return ContextScope::current() && ContextScope::current()->component; }) &&
    add_native<1>("group", [](Arguments given) { return group_named(as<std::string>(given[0])); }) &&
    add_native<0>("group_names", [](Arguments) { return names_of_groups(); }) &&
    add_native<1>("name", [](Arguments given) { return current_roster().name(existing_agent(given[0])); }) &&
    add_native<1>("cooperative",
                  [](Arguments given) {
                    return current_observer().roster->cooperative_at(existing_agent(given[0]), current_time());
                  }) &&
    add_native<1>("truthful",
                  [](Arguments given) {
                    return current_observer().roster->truthful_at(existing_agent(given[0]), current_time());
                  }) &&
    add_native<1>(
        "down",
        [](Arguments given) { return current_observer().faults->down(existing_agent(given[0]), current_time()); }) &&
    add_native<0>("event", [](Arguments) { return place_of_event(); }) &&
    add_native<1>("digest", [](Arguments given) { return Digest::of(as<Bytes>(given[0]).content); }) &&
    add_native<1>("encode", [](Arguments given) { return Bytes{known_record(given[0])->encode().bytes}; }) &&
    add_native<1>("field_names",
                  [](Arguments given) { return names_of_fields(built_in_type(as<std::string>(given[0]))); }) &&
    add_native<2>("field", [](Arguments given) { return read_field(given[0], as<std::string>(given[1])); }) &&
    add_native<3>("make", [](Arguments given) { return make_built_in(as<std::string>(given[0]), given[1], given[2]); });

}  // namespace

}  // namespace conclave::python
