// Origins of coded broadcasts that sign a root of their own making. Every fragment has a valid proof, so relays forward
// them as usual.
//
//   two_roots          gives some relays the fragments of another payload, under the same id
//   invalid_codeword   commits to fragments that are no codeword, so different subsets decode to different payloads

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/behaviour.hpp"
#include "core/faults/fault_options.hpp"
#include "core/faults/own_statement.hpp"
#include "words/coded/messages.hpp"

namespace conclave {
namespace {

class ByzantineOrigin : public Behaviour {
 protected:
  using Behaviour::Behaviour;

  virtual Codeword substitute(const View& view, const Codeword& honest) const = 0;
  virtual bool gets_substitute(AgentId receiver) const = 0;

  void on_effect(const View& view, const Effect& wanted, Outbox& out) final {
    const auto* send = std::get_if<Send>(&wanted);
    const CodedFragments* sent = send ? fragments_in(*send->body) : nullptr;
    if (!sent || send->body->as<CodedRepair>() || !sent->proofs_hold() || sent->header->id.origin != view.self)
      return out.put(wanted);

    // The layer sends all fragments of a broadcast in one step, so the choice is made at the first of them.
    if (std::exchange(honest_, sent->header) != sent->header)
      substitute_ = strikes(view, *send->body) ? sign_root(substitute(view, *honest_->codeword), view.crypto) : nullptr;
    if (!substitute_) return out.put(wanted);

    std::vector<AgentId> unchanged, deceived;
    each_receiver(view, wanted, [&](AgentId to) {
      std::vector<AgentId>& receivers = gets_substitute(to) ? deceived : unchanged;
      receivers.push_back(to);
    });
    if (deceived.empty()) return out.put(wanted);

    inject(out, "sent another root", send->body->type->name, deceived.size() == 1 ? deceived.front() : kNobody,
           deceived.size());
    std::vector<std::uint32_t> positions;
    positions.reserve(sent->fragments.size());
    for (const WireFragment& fragment : sent->fragments) positions.push_back(fragment.position);
    RecordPtr other = send->body->as<CodedDispersal>() ? fragment_message<CodedDispersal>(substitute_, positions)
                                                       : fragment_message<CodedRelay>(substitute_, positions);

    if (unchanged.empty()) return out.put(with_body(wanted, std::move(other)));
    out.multicast(std::move(unchanged), send->body);
    out.multicast(std::move(deceived), std::move(other));
  }

 private:
  CodedRootPtr honest_;
  CodedRootPtr substitute_;  ///< replaces `honest_`; null if that broadcast is left alone
};

class TwoRoots final : public ByzantineOrigin {
 public:
  struct Options : MessageOptions {
    Probability share = Probability::of(0.5);
    static const ParamTable& params() {
      static const auto table = message_params<Options>().add(
          "share", &Options::share, "share of the members, those with the highest numbers, that get the second root");
      return table;
    }
  };
  TwoRoots(const Options& options, const Deployment& deployment)
      : ByzantineOrigin("two_roots", deployment, options),
        first_deceived_(
            deployment.group
                .agents[static_cast<std::size_t>((1 - options.share.value()) * deployment.group.agents.count + 0.5)]) {}

 protected:
  /// The digests of the origin's own statement are inverted. A payload without any differs in its opaque bytes.
  Codeword substitute(const View& view, const Codeword& honest) const override {
    struct Invert final : StatementEditor {
      void digest(std::string_view, Digest& value) override {
        for (std::uint8_t& byte : value.bytes) byte = static_cast<std::uint8_t>(~byte);
      }
    } invert;
    RecordPtr body = restated(view.self, view.crypto, *honest.payload().body, invert);
    Digest digest = honest.payload().digest;
    invert.digest({}, digest);
    return {honest.id(), honest.layout(), std::move(body), digest};
  }
  bool gets_substitute(AgentId receiver) const override { return receiver >= first_deceived_; }

 private:
  const AgentId first_deceived_;
};

class InvalidCodeword final : public ByzantineOrigin {
 public:
  struct Options : MessageOptions {
    static const ParamTable& params() {
      static const auto table = message_params<Options>();
      return table;
    }
  };
  InvalidCodeword(const Options& options, const Deployment& deployment)
      : ByzantineOrigin("invalid_codeword", deployment, options) {}

 protected:
  Codeword substitute(const View&, const Codeword& honest) const override { return honest.spoiled(); }
  bool gets_substitute(AgentId) const override { return true; }
};

const bool registered =
    BehaviourCatalog::add<TwoRoots>(
        {.name = "two_roots",
         .family = "coded",
         .summary = "signs two roots for one coded broadcast",
         .about = "The origin encodes a second payload, in which the digests are inverted, and gives its fragments to "
                  "some of the relays. A receiver delivers the payload of each root of which it gets enough "
                  "fragments: both, one or none. The origin answers repair requests only for the first root.",
         .example = "- { behaviour: two_roots, agents: \"replica[0]\", share: 50% }",
         .traits = {.idle_when_silent = true}}) &&
    BehaviourCatalog::add<InvalidCodeword>(
        {.name = "invalid_codeword",
         .family = "coded",
         .summary = "signs the root of fragments that are no codeword",
         .about = "The origin replaces every second fragment before it computes the root. All proofs hold, but "
                  "different subsets of the fragments decode to different payloads. Receivers detect this when they "
                  "encode the payload again, and reject the root.",
         .example = "- { behaviour: invalid_codeword, agents: \"replica[0]\", probability: 50% }",
         .traits = {.idle_when_silent = true}});
const bool kTwoRootsDeclared = declare_fault_options(BehaviourKind::kName, "two_roots", {.off_if = "share is 0%"});

}  // namespace
}  // namespace conclave
