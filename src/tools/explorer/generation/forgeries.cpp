#include "tools/explorer/generation/forgeries.hpp"

#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include "core/faults/field_transplant.hpp"
#include "tools/explorer/generation/sampler.hpp"
#include "tools/explorer/generation/timed_faults.hpp"
#include "words/field_leaves.hpp"

namespace conclave {

namespace {

// The chances of `forgery`.
constexpr Chance kReplacesForgery = 70, kForgesOneView = 50, kForgesToAll = 75, kJoinsForgers = 75, kForgeryRushes = 35;

/// A path passes through at most this many nested records.
constexpr std::size_t kNestingMax = 3;

struct ForgedField {
  std::string path;
  codec::FieldKind kind;
};

/// Appends the fields of the record, and those of the first record that each of them holds. A field comes half as often
/// for each level of nesting. A digest stands for a whole value, so it comes twice as often.
void list_fields(const Record& record, const std::string& prefix, std::size_t depth, std::vector<ForgedField>& fields) {
  const std::shared_ptr<Record> copy = record.type->make(&record);
  FieldCallback list([&](std::string_view name, FieldReference field) {
    const std::string path = prefix + std::string(name);
    if (field.type->signature || path.size() > FieldPath::kLengthMax) return;
    const codec::FieldKind kind = field.type->shape.kind;
    const std::size_t weight = (kind == codec::FieldKind::digest ? 2u : 1u) << (kNestingMax - depth);
    fields.insert(fields.end(), weight, {path, kind});

    RecordPtr first;
    const auto take = [&first](FieldReference held) {
      if (!first) first = held.type->shape.get_record(held.address);
    };
    each_held_record(field, take);
    if (first && depth < kNestingMax) list_fields(*first, path + '.', depth + 1, fields);
  });
  record.type->show(*copy, list);

  for (const std::string& leaf : searched_leaves(record).value_or(std::vector<std::string>()))
    if (prefix.size() + leaf.size() <= FieldPath::kLengthMax)
      fields.insert(fields.end(), std::size_t{1} << (kNestingMax - depth), {prefix + leaf, codec::FieldKind::custom});
}

std::vector<std::string_view> false_words(const ForgedField& field) {
  using Kind = codec::FieldKind;
  const Kind kind = field.kind;
  if (LeafName(field.path).position) return {"nothing", "next"};
  if (kind == Kind::digest || kind == Kind::structure) return {"invented", "earlier"};
  if (kind == Kind::unsigned_integer || kind == Kind::signed_integer) return {"nothing", "next", "earlier"};
  if (kind == Kind::optional) return {"nothing", "one"};
  return {"nothing", "one", "earlier"};
}

/// `byzantine` are the agents that are Byzantine already.
bool may_forge(const InjectionPoint& point, AgentSet byzantine, const Adversary& adversary) {
  return !point.of_layer && adversary.is_candidate(point.from) && adversary.admits(byzantine | only(point.from));
}

/// Chooses a kind uniformly, or else one of the last kinds to appear, because only faults cause those. Then it chooses
/// a message of that kind.
const InjectionPoint* draw_forged_message(std::span<const InjectionPoint> points, AgentSet byzantine,
                                          const Adversary& adversary, Random& random) {
  std::vector<const InjectionPoint*> left;
  std::vector<const RecordType*> kinds;
  for (const InjectionPoint& point : points) {
    if (!may_forge(point, byzantine, adversary)) continue;
    left.push_back(&point);
    if (std::ranges::find(kinds, point.kind) == kinds.end()) kinds.push_back(point.kind);
  }
  if (left.empty()) return nullptr;

  std::uint64_t position = random.below(kinds.size());
  if (random.below(5) < 2)
    for (position = kinds.size() - 1; position > 0 && random.below(2) == 0;) position--;
  std::erase_if(left, [&](const InjectionPoint* point) { return point->kind != kinds[position]; });
  return left[random.below(2) == 0 ? 0 : random.below(left.size())];
}

}  // namespace

std::vector<Schedule> each_forgery(const Schedule& parent, const InjectionPoint& point, const Roster& roster,
                                   const Adversary& adversary) {
  std::vector<Schedule> all;
  if (parent.size() >= kDeviationsMax || !may_forge(point, byzantine_agents(parent), adversary)) return all;

  std::vector<ForgedField> fields;
  list_fields(*point.sample, "", 0, fields);
  const auto same_path = [](const ForgedField& a, const ForgedField& b) { return a.path == b.path; };
  fields.erase(std::unique(fields.begin(), fields.end(), same_path), fields.end());

  for (const ForgedField& field : fields) {
    for (const std::string_view says : false_words(field)) {
      if (says == "earlier") continue;  // the first message of a kind has no predecessor
      all.emplace_back(parent).push_back({.act = Deviation::Act::alter,
                                          .agent = point.from,
                                          .others = everybody(roster) & ~only(point.from),
                                          .kind = point.kind,
                                          .field = FieldPath(field.path),
                                          .says = says});
    }
  }
  return all;
}

std::optional<Schedule> with_forgery(const GeneratorInput& input) {
  const auto& [parent, execution, roster, adversary, hop, random] = input;
  if (adversary.byzantine == 0) return std::nullopt;

  Sampler sampler(random);
  Schedule forged = parent;
  // An earlier forgery would fix the choice of the Byzantine agent, and may be what receivers reject.
  if (sampler.chance(kReplacesForgery))
    std::erase_if(forged, [](const Deviation& each) { return each.act == Deviation::Act::alter; });

  AgentSet byzantine = byzantine_agents(forged);
  const InjectionPoint* point = draw_forged_message(execution.injection_points, byzantine, adversary, random);
  if (!point) return std::nullopt;
  std::vector<ForgedField> fields;
  list_fields(*point->sample, "", 0, fields);
  if (fields.empty()) return std::nullopt;

  const ForgedField& field = sampler.any(fields);
  Deviation alteration{.act = Deviation::Act::alter,
                       .kind = point->kind,
                       .view = sampler.chance(kForgesOneView) ? point->view : NumberFilter{},
                       .field = FieldPath(field.path),
                       .says = sampler.any(false_words(field))};
  const AgentSet receivers = sampler.chance(kForgesToAll) ? everybody(roster) : sampler.some(everybody(roster));

  AgentSet forgers = only(point->from);
  byzantine |= forgers;
  for (const AgentId id : adversary.candidates) {
    if (!adversary.admits(byzantine | only(id)) || !sampler.chance(kJoinsForgers)) continue;
    byzantine |= only(id);
    forgers |= only(id);
  }

  const bool rushes = sampler.chance(kForgeryRushes);  // the forgeries arrive before the honest messages of their kind
  for (const AgentId id : adversary.group.agents) {
    alteration.agent = id;
    alteration.others = receivers & ~only(id);
    if (alteration.others == 0) continue;
    if ((forgers & only(id)) != 0) {
      forged.insert(forged.begin(), alteration);
    } else if (rushes) {
      forged.push_back({.act = Deviation::Act::delay,
                        .agent = id,
                        .others = alteration.others,
                        .kind = point->kind,
                        .by = 2 * positive_hop(hop)});
    }
  }
  return forged;
}

}  // namespace conclave
