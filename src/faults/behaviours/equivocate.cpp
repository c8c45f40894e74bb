// Equivocate: tells some of its receivers one thing and the others another, each properly signed. A receiver belongs to
// one camp for the whole run, and the same truth always becomes the same lie: so lies support each other, over all
// messages of one liar and between liars.
//
//               ┌─ told the truth ──► prepare digest=d   signed by the liar
//   broadcast ──┤
//               └─ told the lie ────► prepare digest=¬d  signed by the liar
//
// It changes fields without knowing what they mean: digests, or where there are none texts, or else numbers, or else
// flags. A proposal that travels in another message beside its requests is changed there, and so is the body of an
// envelope. Any sound protocol refuses a proposal whose digest no longer fits its content, so with `rival_values` a
// replica proposes two valid values instead (consensus/rival_values.hpp).

#include <algorithm>

#include "core/faults/fault_options.hpp"
#include "core/faults/message_parts.hpp"
#include "faults/behaviours/consensus/rival_values.hpp"
#include "faults/behaviours/field_names.hpp"

namespace conclave {
namespace {

class Equivocate final : public RivalValues {
 public:
  struct Options : MessageOptions {
    Probability share = Probability::of(0.5);
    std::vector<std::string> fields;
    bool rival_values = true;
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>()
              .add("share", &Options::share,
                   "probability that a receiver gets the altered version, sampled once per receiver. With "
                   "`rival_values`, the share of the honest replicas that get the second value")
              .add("fields", &Options::fields,
                   "names of the fields to alter; by default digests, or else strings, numbers or flags")
              .add("rival_values", &Options::rival_values,
                   "whether a consensus replica proposes two valid values, instead of altering the fields of its "
                   "proposal")
              .only_if("fields is not given");
      return table;
    }
  };
  Equivocate(const Options& options, const Deployment& deployment)
      : RivalValues("equivocate", deployment, options,
                    options.rival_values && options.fields.empty() ? std::optional(options.share) : std::nullopt),
        share_(options.share),
        fields_(options.fields),
        named_kinds_(options.kinds.types),
        camps_(deployment.seed, "equivocate camps") {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_field_names(options.fields, "equivocate", deployment.roster, written.at, diagnostics);
  }

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (runs_two_instances()) return RivalValues::on_effect(view, wanted, out);
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !strikes(view, *message->body)) return out.put(wanted);
    std::vector<AgentId> told_truth, told_lie;
    each_receiver(view, wanted, [&](AgentId to) { (believes(view, to) ? told_lie : told_truth).push_back(to); });
    RecordPtr lie = told_lie.empty() ? nullptr : altered_message(view, *message->body);
    if (!lie) return out.put(wanted);
    const AgentId peer = told_lie.size() == 1 ? told_lie.front() : kNobody;
    inject(out, "equivocated", message->body->type->name, peer, told_lie.size());
    if (told_truth.empty()) return out.put(with_body(wanted, std::move(lie)));
    out.multicast(std::move(told_truth), message->body);
    out.multicast(std::move(told_lie), std::move(lie));
  }

 private:
  /// What may be changed, the most telling first.
  enum class Leaf { digest, text, number, flag, nothing };

  /// Changes the leaves of one type, or only sees which there are.
  struct Lie final : StatementEditor {
    void digest(std::string_view name, Digest& value) override {
      if (!takes(Leaf::digest, name)) return;
      for (std::uint8_t& byte : value.bytes) byte = static_cast<std::uint8_t>(~byte);
    }
    void text(std::string_view name, std::string& value) override {
      if (takes(Leaf::text, name)) value += '!';
    }
    void number(std::string_view name, std::uint64_t& value) override {
      if (takes(Leaf::number, name)) value ^= 1;
    }
    void real(std::string_view name, double& value) override {
      if (takes(Leaf::number, name)) value = 2 * value + (value < 0 ? -1 : 1);
    }
    void flag(std::string_view name, bool& value) override {
      if (takes(Leaf::flag, name)) value = !value;
    }

    bool takes(Leaf leaf, std::string_view name) {
      if (names && !names->empty()) {
        if (std::find(names->begin(), names->end(), name) == names->end()) return false;
        return best = Leaf::digest, wanted != Leaf::nothing;
      }
      best = std::min(best, leaf);
      return leaf == wanted;
    }

    const std::vector<std::string>* names = nullptr;
    Leaf wanted = Leaf::nothing;
    Leaf best = Leaf::nothing;  ///< of those seen
  };

  /// The draw follows the receiver's rank in its group, so it does not depend on the size of any other group.
  bool believes(const View& view, AgentId receiver) const {
    const bool exists = index(receiver) < view.roster.size();
    return share_.hits(camps_.child(exists ? view.roster.group_of(receiver).agents.rank(receiver) : 0).at(0));
  }

  /// Alters the innermost part that allows it. An envelope's own fields say nothing to the protocol, so they are
  /// altered only if `fields` names them, or if the envelope has a role.
  RecordPtr altered_message(const View& view, const Record& message) const override {
    std::vector<const Record*> parts = parts_of(message);
    const Record* content = parts.front();
    if (!fields_.empty()) prefer_kinds(parts, named_kinds_);
    for (const Record* part : parts) {
      if (part != content && fields_.empty() && part->meaning().role == MessageRole::none) continue;
      const RecordPtr lie = lie_about(view, *part);
      if (lie && lie->encode().bytes != part->encode().bytes)
        return with_part(message, *part, lie, view.crypto, view.self);
    }
    return nullptr;
  }

  /// Null when there is nothing to change, or when the message is another agent's, which nobody can sign again.
  RecordPtr lie_about(const View& view, const Record& message) const {
    Lie look;
    look.names = &fields_;
    look.statement = own_statement(message, view.self);
    static_cast<void>(message.type->edit(message, look));
    if (look.best == Leaf::nothing || (look.signer != kNobody && look.signer != view.self)) return nullptr;
    Lie change;
    change.names = &fields_;
    change.wanted = look.best;
    return restated(view.self, view.crypto, message, change);
  }

  const Probability share_;
  const std::vector<std::string> fields_;
  const std::vector<const RecordType*> named_kinds_;
  const Stream camps_;  ///< the same for all liars of a run
};

const bool registered = BehaviourCatalog::add<Equivocate>(
    {.name = "equivocate",
     .family = "any",
     .summary = "signs different versions of one message for different receivers (Byzantine)",
     .about = "Each receiver belongs to one of two sets for the whole run. One set gets the original message, and "
              "the other an altered one with a new signature. All equivocating agents of a run use the same sets "
              "and make the same alteration, so they collude. The named `fields` are altered; by default the "
              "digests, or else the strings, the numbers or the flags. In an envelope, such as that of `ask` or of a "
              "layer, the body is altered. An altered proposal is invalid, so it tests no quorum. With `rival_values`, "
              "a leading replica therefore gives each set a valid value of its own, and its accomplices vote for both. "
              "Of 3f + 1 replicas, f + 1 can then violate agreement.",
     .example = "- { behaviour: equivocate, agents: \"replica[3]\", kinds: [prepare, commit], share: 50% }",
     .traits = {.fault = {.alters_fields = true}, .idle_when_silent = true}});
const bool kEquivocateDeclared = declare_fault_options(BehaviourKind::kName, "equivocate", {.off_if = "share is 0%"});

}  // namespace
}  // namespace conclave
