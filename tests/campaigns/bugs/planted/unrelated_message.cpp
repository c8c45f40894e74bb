// A layer that sends one message to its group at the start, and hides it from the protocol. A counterexample must
// survive such a change.

#include "core/catalog.hpp"
#include "core/layer.hpp"

namespace conclave {
namespace {

struct UnrelatedGreeting : RecordOf<UnrelatedGreeting> {
  static constexpr std::string_view kName = "unrelated_greeting";
  static void fields(auto&, auto&) {}
};

class UnrelatedMessage final : public Layer {
 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input)) out.broadcast(view.peers, share(UnrelatedGreeting{}));
    const auto* message = std::get_if<Message>(&input);
    if (!message || !message->body->as<UnrelatedGreeting>()) forward(view, input, out);
  }
};

const bool greeting_registered = LayerCatalog::add<UnrelatedMessage>({.name = "unrelated_message",
                                                                      .family = "any",
                                                                      .summary = "sends a message that changes nothing",
                                                                      .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
