// The parts of the section `messages`: the reader of fields, the place of the hidden layer, and the labels.

#include <doctest/doctest.h>

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/messages/message_selector.hpp"
#include "core/messages/record_path.hpp"
#include "core/messages/rule_stack.hpp"
#include "core/optional_part.hpp"
#include "protocols/delivery/label.hpp"
#include "protocols/delivery/rules/message_labeller.hpp"
#include "words/maelstrom/messages.hpp"

namespace conclave {
namespace {

struct ParcelAddress {
  std::string town;
  std::optional<std::int16_t> floor;
  static void fields(auto& self, auto& field) {
    field("town", self.town);
    field("floor", self.floor);
  }
};

struct RuledParcel : RecordOf<RuledParcel> {
  static constexpr std::string_view kName = "ruled_parcel";
  std::uint64_t number = 0;
  std::vector<std::uint64_t> needs;
  std::optional<ParcelAddress> to;
  std::map<std::string, bool> marks;
  Bytes code;
  std::optional<ParcelAddress> back;
  RecordPtr gift;
  static void fields(auto& self, auto& field) {
    field("number", self.number);
    field("needs", self.needs);
    field("to", self.to);
    field("marks", self.marks);
    field("code", self.code);
    optional_part(field, "back", self.back);
    field("gift", self.gift);
  }
};

std::string text_at_path(const Record& record, std::string_view path) {
  const std::optional<Value> value = RecordPath(path).read(record);
  return value ? content_text(*value) : "absent";
}

MessageLabeller labeller_with(const MessageRule& rule, const std::string& layer) {
  const RuleStack stack({"exactly_once", layer, "pbft"});
  return {std::make_shared<const std::vector<StackRule>>(1, StackRule(rule, stack)), agent(3), 77};
}

RecordPtr parcel_to(const std::string& town, std::uint64_t number = 0, std::vector<std::uint64_t> needs = {}) {
  return share(RuledParcel{.number = number, .needs = std::move(needs), .to = ParcelAddress{town, {}}});
}

TEST_CASE("a selector needs its kind and all its fields, and reads the field that a rule names") {
  RuleCondition when;
  when.fields = FieldValues{{{"to.town", "Ulm"}, {"number", "5"}}};
  const MessageSelector selector({.kinds = {{"ruled_parcel"}}, .when = when});

  CHECK(selector.selects(*parcel_to("Ulm", 5)));
  CHECK(!selector.selects(*parcel_to("Ulm", 6)));
  CHECK(!selector.selects(RuledParcel{.number = 5}));
  CHECK(!MessageSelector({.kinds = {{"traffic_item"}}}).selects(*parcel_to("Ulm", 5)));

  CHECK(selector.read(*parcel_to("Ulm", 5), RecordPath("number")).value().text == "5");
  CHECK(!selector.read(*parcel_to("Ulm", 5), RecordPath("weight")));
}

TEST_CASE("a field path leads through optional values, structures, maps and records") {
  const RuledParcel parcel{.number = 5,
                           .to = ParcelAddress{"Ulm", std::int16_t{-2}},
                           .marks = {{"fragile", true}},
                           .code = {"a long code, of which a printer shows little"},
                           .gift = parcel_to("Bonn")};
  CHECK(text_at_path(parcel, "number") == "5");
  CHECK(text_at_path(parcel, "to.town") == "Ulm");
  CHECK(text_at_path(parcel, "to.floor") == "-2");
  CHECK(text_at_path(parcel, "marks.fragile") == "true");
  CHECK(text_at_path(parcel, "code") == parcel.code.content);
  CHECK(text_at_path(parcel, "gift.to.town") == "Bonn");

  CHECK(text_at_path(RuledParcel(), "to.town") == "null");
  for (const char* path : {"town", "to.street", "number.digits", "marks.heavy", "", "to."})
    CHECK(text_at_path(parcel, path) == "absent");
}

TEST_CASE("a field path reads the members of a JSON message") {
  const RecordPtr message = node_message(Json::parse(R"({"body":7,"about":{"key":"k"},"none":null,"list":["a","b"]})"));
  CHECK(text_at_path(*message, "body") == "7");
  CHECK(text_at_path(*message, "about.key") == "k");
  CHECK(text_at_path(*message, "none") == "null");
  CHECK(text_at_path(*message, "key") == "absent");
  CHECK(text_at_path(*message, "list") != text_at_path(*node_message(Json::parse(R"({"list":["a b"]})")), "list"));
}

TEST_CASE("a field path is checked against the fields that a kind declares") {
  const RecordType& kind = kRecordType<RuledParcel>;
  for (const char* path : {"to.town", "back.floor", "marks.any", "gift.any"}) CHECK(!RecordPath(path).absence_in(kind));

  const RecordPath::Absence absence = RecordPath("to.twon").absence_in(kind).value_or(RecordPath::Absence());
  CHECK(absence.name == "twon");
  CHECK(absence.known == std::vector<std::string>{"town", "floor"});
  CHECK(RecordPath("number.digits").absence_in(kind).has_value());
}

TEST_CASE("the layer of the rules lies inside the delivery layers, and outside whatever names the messages") {
  CHECK(RuleStack({"exactly_once", "fifo", "pbft"}).position() == 2U);
  CHECK(RuleStack({"exactly_once", "fifo", "witness", "pbft"}).position() == 2U);
  CHECK(RuleStack({"exactly_once", "committed", "pbft"}).position() == 1U);
  CHECK(RuleStack({"witness", "pbft"}).position() == 0U);
  CHECK(!RuleStack({"traffic"}).position());

  const RuleStack with_stranger({"exactly_once", "committed", "witness", "pbft"});
  CHECK(with_stranger.position() == 2U);
  CHECK(with_stranger.unaware_layers() == std::vector<std::string>{"committed"});
}

TEST_CASE("a labeller gives equal values one conversation, and an empty value no order") {
  MessageLabeller labeller = labeller_with({.conversation = "to.town"}, "fifo");
  const auto label = [&](const RecordPtr& message) { return labeller.label(message, nullptr).value().label; };

  CHECK(label(parcel_to("Ulm")).conversation == label(parcel_to("Ulm")).key);
  CHECK(label(parcel_to("Ulm")).conversation != label(parcel_to("Bonn")).conversation);
  CHECK(label(parcel_to("Ulm")).order == MessageOrder::of_stack);
  CHECK(label(parcel_to("")).order == MessageOrder::none);
  CHECK(label(share(RuledParcel())).order == MessageOrder::none);
}

TEST_CASE("a labeller resolves an id to the latest earlier message of the same conversation") {
  MessageLabeller labeller = labeller_with({.conversation = "to.town", .id = "number", .after = "needs"}, "dag");
  std::uint64_t named = 100;
  MessageSubmitted submitted;
  const auto label = [&](const RecordPtr& message) {
    submitted = {.life = 9, .number = ++named};
    return labeller.label(message, &submitted).value();
  };

  label(parcel_to("Ulm", 1));
  label(parcel_to("Ulm", 1));
  label(parcel_to("Bonn", 2));
  const MessageLabeller::Labelling last = label(parcel_to("Ulm", 3, {1, 2, 3}));
  CHECK((last.label.dependencies == std::vector<MessageName>{{agent(3), 77, 2}}));
  CHECK((submitted.requires_before == std::vector<MessageName>{{agent(3), 9, 102}}));
  CHECK(last.event.unknown == std::vector<std::string>{"2", "3"});
}

TEST_CASE("a label is visible only through the envelopes of skipped layers") {
  const RecordPtr labelled =
      share(LabelledMessage{.label = {.order = MessageOrder::best_effort}, .body = parcel_to("Ulm")});
  CHECK(is_best_effort(BulkEnvelope{.body = share(BulkEnvelope{.body = labelled})}));
  CHECK(!is_best_effort(SequencedEnvelope{.body = labelled}));
  CHECK(!is_best_effort(BulkEnvelope()));
}

}  // namespace
}  // namespace conclave
