#include "tools/report/page/report_page.hpp"

#include <array>
#include <utility>

#include "core/text/base64.hpp"
#include "tools/report/explanations/space_time_svg.hpp"

namespace conclave {

namespace {

// The page is longer than the 65,536 characters that the standard guarantees, of which Clang warns.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Woverlength-strings"
/// Built from src/tools/report/web by its build.mjs. It has a place for each part, `{{title}}`.
constexpr std::string_view kTemplate =
#include "tools/report/web/generated/report_page.inc"
    ;
#pragma GCC diagnostic pop

}  // namespace

void write_page(const ReportPage& page, Output& out) {
  const std::array<std::pair<std::string_view, std::string>, 3> parts{{{"{{title}}", markup_text(page.title)},
                                                                       {"{{sentence}}", markup_text(page.sentence)},
                                                                       {"{{data}}", to_base64(page.data)}}};
  std::string_view rest = kTemplate;
  for (const auto& [place, text] : parts) {  // in the order of the page
    const std::size_t at = rest.find(place);
    out.write(rest.substr(0, at));
    out.write(text);
    rest.remove_prefix(at + place.size());
  }
  out.write(rest);
  out.close();
}

}  // namespace conclave
