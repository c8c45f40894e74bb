#include "tools/explorer/generation/simple_attacks.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "tools/explorer/generation/variations.hpp"

namespace conclave {

namespace {

/// A twin addresses at most this many single receivers. They have the lowest ranks, as the next leaders usually do.
constexpr std::size_t kSingleReceiversMax = 4;

class SimpleAttacks {
 public:
  SimpleAttacks(const Execution& execution, const Roster& roster, const Adversary& adversary)
      : points_(execution.injection_points),
        adversary_(adversary),
        members_(set_of(adversary.group.agents)),
        outsiders_(everybody(roster) & ~members_ & ~adversary.foreign) {}

  std::vector<Schedule> list() && {
    const InjectionPoint* const leading = first_point(members_, nullptr);
    AgentSet candidates = 0;
    for (const AgentId id : adversary_.candidates)
      if (adversary_.admits(only(id))) candidates |= only(id);

    for (const InjectionPoint& point : points_) {
      if (&point != first_point(members_, point.kind)) continue;
      CONCLAVE_ASSERT(leading);
      // The member that sends first is usually the leader, and only its twin can have a rival value.
      const InjectionPoint* const own = first_point(candidates & only(leading->from), point.kind);
      if (const InjectionPoint* const sent = own ? own : first_point(candidates, point.kind))
        add_equivocations(*sent, own ? first_point(outsiders_, nullptr) : nullptr);
      add_imitations(point, candidates);
    }
    return std::move(attacks_);
  }

 private:
  using Act = Deviation::Act;

  /// Returns the first message with a role that one of these agents sends, or null. A null `kind` stands for any.
  const InjectionPoint* first_point(AgentSet senders, const RecordType* kind) const {
    const auto found = std::ranges::find_if(points_, [&](const InjectionPoint& point) {
      return (senders & only(point.from)) != 0 && (!kind || point.kind == kind) && !point.of_layer &&
             point.sample->meaning().role != MessageRole::none;
    });
    return found == points_.end() ? nullptr : &*found;
  }

  /// Adds the attacks with two versions of the point's message. The second version comes from a twin that misses
  /// `request`. Without a request, it has an altered field.
  void add_equivocations(const InjectionPoint& point, const InjectionPoint* request) {
    const bool is_reply = point.sample->meaning().role == MessageRole::reply;
    const AgentSet receivers = (is_reply ? outsiders_ : members_) & ~only(point.from);
    if (receivers == 0) return;

    const auto towards = [&point](Act act, AgentSet others) {
      return Deviation{.act = act, .agent = point.from, .others = others, .kind = point.kind};
    };
    if (!request) {
      for (const std::string_view field : fields_of(point))
        for (const std::string_view says : kConstantFalseWords)
          add_with_alteration(towards(Act::send_both, receivers), field, says);
      return;
    }

    const Deviation miss{
        .act = Act::miss, .agent = point.from, .others = only(request->from), .kind = request->kind, .nth = {1}};
    AgentSet left = receivers;
    for (std::size_t i = 0; i < kSingleReceiversMax && left != 0; i++, left &= left - 1)
      for (const Act act : {Act::tell, Act::send_both}) attacks_.push_back({miss, towards(act, left & ~(left - 1))});
    attacks_.push_back({miss, towards(Act::send_both, receivers)});
  }

  /// An unchanged imitation arrives after its original, so it can win only in a later slot or view.
  void add_imitations(const InjectionPoint& point, AgentSet candidates) {
    for (const InjectionPoint& other : points_)
      if (other.kind == point.kind && other.view == point.view && other.slot == point.slot)
        candidates &= ~only(other.from);

    for (const AgentId id : adversary_.candidates) {
      if ((candidates & only(id)) == 0) continue;
      const Deviation imitation{.act = Act::imitate, .agent = id, .others = members_ & ~only(id), .kind = point.kind};
      attacks_.push_back({imitation});
      for (const std::string_view field : fields_of(point)) add_with_alteration(imitation, field, "next");
      return;
    }
  }

  void add_with_alteration(const Deviation& deviation, std::string_view field, std::string_view says) {
    Deviation alteration = deviation;
    alteration.act = Act::alter;
    alteration.field = FieldPath(field);
    alteration.says = says;
    attacks_.push_back({deviation, alteration});
  }

  const std::vector<InjectionPoint>& points_;
  const Adversary& adversary_;
  const AgentSet members_;
  const AgentSet outsiders_;
  std::vector<Schedule> attacks_;
};

}  // namespace

std::vector<Schedule> simple_attacks(const Execution& execution, const Roster& roster, const Adversary& adversary) {
  if (adversary.byzantine == 0) return {};
  return SimpleAttacks(execution, roster, adversary).list();
}

}  // namespace conclave
