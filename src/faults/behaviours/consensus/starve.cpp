// Starve: deals with everyone but its victims. As a leader it never proposes what a victim client asks, whoever passes
// the request on, and as a replica it leaves its victims without its messages, so that they fall behind.

#include <algorithm>

#include "core/field_access.hpp"
#include "faults/behaviours/consensus/carried_statements.hpp"
#include "faults/behaviours/consensus/selective.hpp"

namespace conclave {
namespace {

class Starve final : public Selective {
 public:
  struct Options : WindowOptions {
    std::vector<std::string> victims;
    static const ParamTable& params() {
      static const auto table = window_params<Options>().require(
          "victims", &Options::victims, "agents that it ignores, such as `client[1]` or `replica[2]`");
      return table;
    }
  };
  Starve(const Options& options, const Deployment& deployment)
      : Selective("starve", deployment, options.window()), victims_(named_agents(options.victims, deployment.roster)) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    const Value* key = written.find("victims");
    if (options.victims.empty()) diagnostics.error(key ? key->at : written.at, "`starve` has no victims", "name one");
    named_agents(options.victims, deployment.roster, &diagnostics, key);
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const auto* message = std::get_if<Message>(&input);
    if (!message || !acts(view)) return forward(view, input, out);
    if (is_victim(author(*message))) return inject(out, "ignored", message->body->type->name, message->from);

    const std::optional<Attachment> attached = find_attached_request(*message->body);
    if (!attached) return forward(view, input, out);
    inject(out, "ignored", attached->kind, message->from);
    if (attached->rest) forward(view, Message{message->from, attached->rest}, out);
  }

  bool withholds(const View&, const Record&, AgentId receiver) override { return is_victim(receiver); }

 private:
  struct Attachment {
    std::string_view kind;
    RecordPtr rest;  ///< The message without the request, or nullptr if all of it has to be ignored.
  };

  /// Who wrote the message: its signer, or who sent it when it bears no signature.
  static AgentId author(const Message& message) {
    const AgentId signer = signer_of(*message.body);
    return signer == kNobody ? message.from : signer;
  }

  /// A replica that waits attaches a request to its status or timeout, so that the next leader can propose it.
  std::optional<Attachment> find_attached_request(const Record& message) const {
    const MessageRole role = message.meaning().role;
    if (role == MessageRole::proposal || role == MessageRole::vote) return std::nullopt;

    std::string_view field_name;
    RecordPtr request;
    std::size_t field_count = 0;
    FieldCallback find([&](std::string_view name, FieldReference field) {
      field_count++;
      const RecordPtr held = field.type->shape.get_record ? field.type->shape.get_record(field.address) : nullptr;
      if (!held || held->meaning().role != MessageRole::request || !is_victim(signer_of(*held))) return;
      field_name = name;
      request = held;
    });
    message.type->show(const_cast<Record&>(message), find);
    if (!request) return std::nullopt;

    // Only a compiled kind allows any of its records to be absent. A mere wrapper says nothing without its request.
    const bool is_declared_at_run_time = message.type->make.blank != nullptr;
    if (is_declared_at_run_time || field_count == 1 || message.enclosed() || signer_of(message) != kNobody)
      return Attachment{request->type->name, nullptr};

    const std::shared_ptr<Record> rest = message.type->make(&message);
    const FieldReference field = find_field(*rest, field_name);
    field.type->shape.set_record(field.address, nullptr);
    return Attachment{request->type->name, rest};
  }

  bool is_victim(AgentId id) const { return std::find(victims_.begin(), victims_.end(), id) != victims_.end(); }

  const std::vector<AgentId> victims_;
};

const bool registered = BehaviourCatalog::add<Starve>(
    {.name = "starve",
     .family = "consensus",
     .summary = "ignores its victims and serves all other agents",
     .about = "It ignores messages signed by its victims, also forwarded ones and requests that are attached to a "
              "status or timeout, and sends them nothing. A primary that "
              "censors a single client must be replaced. A replica that the leader ignores must learn the decisions "
              "from others.",
     .example = "- { behaviour: starve, agents: \"replica[0]\", victims: [\"client[1]\"] }",
     .traits = {.fault = {.only_omits = true}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
