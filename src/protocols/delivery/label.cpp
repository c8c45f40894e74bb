#include "protocols/delivery/label.hpp"

#include <algorithm>

#include "core/hash.hpp"
#include "protocols/delivery/causal/causal_messages.hpp"

namespace conclave {

namespace {

/// What a layer has wrapped: its field `body`, of whatever kind the wrapping is; nullptr if there is none.
const Record* wrapped_in(const Record& message) {
  struct Find final : codec::FieldVisitor {
    void visit(std::string_view name, void* field, const codec::FieldType& type) override {
      if (name == "body" && &type == &codec::FieldOf<RecordPtr>::type()) body = static_cast<RecordPtr*>(field)->get();
    }
    const Record* body = nullptr;
  } find;
  message.type->show(const_cast<Record&>(message), find);  // it changes nothing
  return find.body;
}

}  // namespace

std::uint32_t conversation_of(const Record& message) {
  if (const auto* item = message.as<TrafficItem>()) return item->conversation;
  if (const Record* inside = wrapped_in(message)) return conversation_of(*inside);
  const auto* gone = message.as<SequencedSkip>();
  return gone ? gone->lane : 0;
}

bool is_ordered(const Record& message) {
  static constexpr std::uint32_t kTags[] = {record_tag("sequenced_envelope"),     record_tag("causal_envelope"),
                                            record_tag("dag_envelope"),           record_tag("ordered_envelope"),
                                            record_tag("conversation_envelope"),  record_tag("sequencer_request"),
                                            record_tag("causal_compact_envelope")};
  return std::find(std::begin(kTags), std::end(kTags), message.type->tag) != std::end(kTags);
}

bool needs_confirmation(const Record& message) {
  const Record* inside = message.type->tag == record_tag("conversation_envelope") ? message.enclosed() : &message;
  const auto* envelope = inside ? inside->as<CausalCompactEnvelope>() : nullptr;
  return envelope && envelope->receivers == 1;
}

bool is_declaration(const Record& message) {
  if (message.type->tag == record_tag("conversation_envelope")) {
    const Record* inside = wrapped_in(message);
    return inside && is_declaration(*inside);
  }
  static constexpr std::uint32_t kTags[] = {record_tag("sequenced_skip"), record_tag("causal_gone"),
                                            record_tag("sequencer_receipt"), record_tag("sequenced_discard")};
  return std::find(std::begin(kTags), std::end(kTags), message.type->tag) != std::end(kTags);
}

std::uint64_t content_of(const DeliveryEnvelope& envelope) {
  return envelope.content.get([&] {
    thread_local Encoding scratch;
    scratch.bytes.clear();
    envelope.body->type->encode(*envelope.body, scratch);
    return hash64(scratch.bytes, envelope.body->type->tag);
  });
}

}  // namespace conclave
