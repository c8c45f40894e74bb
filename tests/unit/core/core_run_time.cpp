// What code needs that has no C++ type for a record or a component: fields by name and shape, and registration at run
// time. Also the fields that such code is mostly made of, floats and maps.

#include <doctest/doctest.h>

#include <limits>
#include <map>

#include "core/catalog.hpp"
#include "core/component_names.hpp"
#include "core/faults/field_transplant.hpp"
#include "core/field_access.hpp"
#include "core/promises.hpp"
#include "core/record_names.hpp"
#include "core/user_error.hpp"

namespace conclave {
namespace {

struct Weighted : RecordOf<Weighted> {
  static constexpr std::string_view kName = "test_weighted";
  double share = 0;
  std::map<std::string, double> weights;
  std::map<std::uint8_t, bool> flags;
  static void fields(auto& self, auto& field) {
    field("share", self.share);
    field("weights", self.weights);
    field("flags", self.flags);
  }
};

Weighted weighted() {
  return {.share = 0.1,
          .weights = {{"a", 1.5}, {"b", std::numeric_limits<double>::infinity()}},
          .flags = {{1, true}, {2, false}}};
}

TEST_CASE("record: floats and maps are encoded, decoded and printed") {
  const RecordPtr decoded = decode_record(weighted().encode().bytes);
  REQUIRE(decoded);
  CHECK(decoded->json() ==
        R"({"name":"test_weighted","share":0.1,"weights":{"a":1.5,"b":"inf"},"flags":[[1,true],[2,false]]})");
  CHECK(decoded->text() == "test_weighted share=0.1 weights={a:1.5 b:inf} flags={1:true 2:false}");
}

TEST_CASE("record: a map whose keys are not ascending is rejected") {
  std::string bytes = weighted().encode().bytes;
  bytes[bytes.size() - 2] = 1;  // the last key now equals the one before
  CHECK_FALSE(decode_record(bytes));
}

TEST_CASE("record: fields are read and written by name") {
  Weighted record = weighted();
  CHECK(field_as<double>(record, "share") == &record.share);
  CHECK_FALSE(field_as<std::uint64_t>(record, "share"));
  CHECK_FALSE(find_field(record, "missing").address);

  const FieldReference flags = find_field(record, "flags");
  REQUIRE(flags.type->shape.kind == codec::FieldKind::map);
  FieldCallback fill([](std::string_view, FieldReference part) {
    if (part.type->shape.kind == codec::FieldKind::flag) {
      *static_cast<bool*>(part.address) = true;
    } else {
      *static_cast<std::uint8_t*>(part.address) = 9;
    }
  });
  flags.type->shape.clear(flags.address);
  flags.type->shape.append(flags.address, fill);
  CHECK(record.flags == std::map<std::uint8_t, bool>{{9, true}});
  CHECK(transplanted(weighted(), record, "flags")->encode().bytes == record.encode().bytes);
}

TEST_CASE("record: a kind can be declared and withdrawn, but its name must be free") {
  RecordType type = kRecordType<Weighted>;
  CHECK_THROWS_AS(declare_record_type(type), UserError);
  withdraw_record_type(type);
  CHECK(find_record_type(Weighted::kName) == &kRecordType<Weighted>);
  type.name = "test_declared";
  type.tag = record_tag(type.name);
  declare_record_type(type);
  CHECK(find_record_type("test_declared") == &type);
  withdraw_record_type(type);
  CHECK_FALSE(find_record_type("test_declared"));
}

TEST_CASE("record: a user's kind takes the name of a built-in one, which keeps its tag") {
  const RecordType* built_in = find_record_type("prepare");
  RecordType own = kRecordType<Weighted>;
  own.name = built_in->name;
  own.tag = user_record_tag(own.name);
  CHECK(built_in->tag == record_tag(own.name));

  declare_record_type(own);
  CHECK(find_record_type(own.name) == &own);
  CHECK(find_record_type(selecting_name(*built_in)) == built_in);

  withdraw_record_type(own);
  CHECK(find_record_type(own.name) == built_in);
  CHECK(selecting_name(*built_in) == own.name);
}

TEST_CASE("component names: a name is yielded within one kind, until it is reclaimed") {
  ComponentNames names;
  CHECK(names.yield("link", "slow") == "built_in_slow");
  CHECK(names.owner("link", "slow") == ComponentAuthor::user);
  CHECK(names.owner("link", "built_in_slow") == ComponentAuthor::built_in);
  CHECK(names.usual_name("link", "built_in_slow") == "slow");
  CHECK(names.built_in_name("behaviour", "slow") == "slow");
  CHECK_THROWS(names.yield("link", "slow"));

  names.reclaim("link", "slow");
  CHECK(names.built_in_name("link", "slow") == "slow");
  CHECK(names.owner("link", "slow") == ComponentAuthor::built_in);
}

TEST_CASE("catalog: a built-in component lends its name but not its promises, and cannot be withdrawn") {
  const auto configure = [](const Value&, Diagnostics&) { return ProtocolCatalog::Chosen(); };
  const std::string_view promised = "validity";
  ComponentInfo info{.name = "test_lender", .family = "any", .summary = "lends its name", .built_in = true};
  ProtocolCatalog::declare(info, NoOptions::params(), configure);
  declare_promises("test_lender", {.checks = promised});

  info.built_in = false;
  ProtocolCatalog::declare(info, NoOptions::params(), configure);
  CHECK(promises_of("test_lender").checks.empty());
  declare_promises("test_lender", {.checks = "agreement"});
  CHECK(promises_of("test_lender").checks == "agreement");
  CHECK(promises_of("built_in_test_lender").checks == promised);

  ProtocolCatalog::withdraw("test_lender");
  ProtocolCatalog::withdraw("test_lender");
  CHECK(ProtocolCatalog::has("test_lender"));
  CHECK_FALSE(ProtocolCatalog::has("built_in_test_lender"));
  CHECK(promises_of("test_lender").checks == promised);
}

}  // namespace
}  // namespace conclave
