// The decoding of users' files, and the XML documents that know their lines.

#include <doctest/doctest.h>

#include "simulator/import/tables/sheet.hpp"
#include "simulator/import/xml.hpp"

namespace conclave {

namespace {

std::string problem_of_xml(std::string_view bytes) {
  try {
    const XmlDocument document(decode_xml(bytes));
  } catch (const TableError& error) {
    return error.what();
  }
  return "none";
}

std::string latin1_as_utf16(std::string_view text) {
  std::string bytes = "\xff\xfe";
  for (const char each : text) bytes += std::string{each, '\0'};
  return bytes;
}

}  // namespace

TEST_CASE("text forms: equal texts get equal bytes") {
  CHECK(decode_text("\ufeffZu\u0308rich\r\n\ufeffBe\u00adrn\r") == "Z\u00fcrich\nBern\n");
  CHECK(decode_text("\ufeffu\u0308\u200d\r\n", TextForm::verbatim) == "u\u0308\u200d\n");
  CHECK(folded("ZU\u0308RICH") == folded("z\u00fcrich"));
  CHECK(folded("A\xc3") == "a\xc3");

  std::string large, expected;
  for (int line = 0; line < 30'000; line++) {
    large += "e\u0301\r\n";
    expected += "\u00e9\n";
  }
  CHECK((decode_text(large) == expected));
}

TEST_CASE("text forms: a long run of accents takes linear time, and loses none") {
  std::string accents;
  for (int pair = 0; pair < 20'000; pair++) accents += "\u0301\u0323";
  const std::string sorted = normalised(accents, TextForm::composed);
  CHECK(sorted.size() == accents.size());
  // Sorting the whole run, which is quadratic, would put every dot below before the first acute accent.
  CHECK(sorted.find("\u0301") < sorted.size() / 10);
}

TEST_CASE("XML: each encoding gives the same text and the same lines") {
  const std::string body = "<a b='\xe9\xe9\xe9\xe9\xe9\xe9\xe9\xe9'>\r\n<c/>\r\n<d/>\r\n</a>";
  for (const std::string& bytes : {"<?xml version='1.0' encoding='ISO-8859-1'?>" + body, latin1_as_utf16(body)}) {
    REQUIRE(is_xml(bytes));
    const XmlDocument document(decode_xml(bytes));
    CHECK(attribute_of(document.elements().at(0), "b") == "éééééééé");
    CHECK(document.line_of(document.elements().at(1)) == 2);
    CHECK(document.line_of(document.elements().at(2)) == 3);
  }

  CHECK(decode_xml("<?xml version='1.0' encoding='windows-1252'?><a>\x80</a>").ends_with("<a>€</a>"));
  CHECK(problem_of_xml("<?xml version='1.0' encoding='runes'?><a/>").starts_with("this system cannot read runes"));
  CHECK(problem_of_xml(body) == "line 1: the byte 0xe9 is not text in UTF-8; save the file in UTF-8");
  CHECK(problem_of_xml(latin1_as_utf16("<a>\n<b>\n</a>")).starts_with("line 3: invalid XML"));
  CHECK(problem_of_xml(latin1_as_utf16("<a/>\n") + "x") == "line 2: the text is not valid UTF-16LE");
  CHECK(problem_of_xml("<a>\n<b c='&#1;'/></a>") == "line 2: a character reference is not valid text");
}

TEST_CASE("XML: a written document keeps the lines of its elements") {
  XmlDocument document("<!-- 1\n2 -->\n<a\n b='&amp;'>\n<c>x\ny</c>\n<d/></a>");
  CHECK(document.write_in_same_lines() == "\n\n<a b=\"&amp;\">\n\n<c>x\ny</c>\n<d/></a>");
}

}  // namespace conclave
