#include "tools/sweep/tables/markup_text.hpp"

#include <algorithm>
#include <map>

#include "core/text/utf8.hpp"

namespace conclave {

namespace {

bool is_sign_among(char sign, std::string_view signs) {
  return signs.find(sign) != std::string_view::npos;
}

bool is_control_sign(char sign) {
  return static_cast<unsigned char>(sign) < ' ' || sign == '\x7f';
}

/// Returns an empty text for a character that needs no command. The commands work in every font encoding.
std::string_view latex_command(std::string_view character) {
  static const std::map<std::string_view, std::string_view> kCommands{{"\\", "$\\backslash$"},
                                                                      {"{", "$\\{$"},
                                                                      {"}", "$\\}$"},
                                                                      {"<", "$<$"},
                                                                      {">", "$>$"},
                                                                      {"|", "$|$"},
                                                                      {"~", "$\\sim$"},
                                                                      {"^", "\\^{}"},
                                                                      {"`", "\\`{}"},
                                                                      {"\"", "{\\ttfamily\\char34}"},
                                                                      {"–", "{--}"},
                                                                      {"−", "$-$"},
                                                                      {"α", "$\\alpha$"},
                                                                      {"β", "$\\beta$"},
                                                                      {"γ", "$\\gamma$"},
                                                                      {"δ", "$\\delta$"},
                                                                      {"ε", "$\\varepsilon$"},
                                                                      {"ζ", "$\\zeta$"},
                                                                      {"η", "$\\eta$"},
                                                                      {"θ", "$\\theta$"},
                                                                      {"κ", "$\\kappa$"},
                                                                      {"λ", "$\\lambda$"},
                                                                      {"μ", "$\\mu$"},
                                                                      {"ν", "$\\nu$"},
                                                                      {"ξ", "$\\xi$"},
                                                                      {"π", "$\\pi$"},
                                                                      {"ρ", "$\\rho$"},
                                                                      {"σ", "$\\sigma$"},
                                                                      {"τ", "$\\tau$"},
                                                                      {"φ", "$\\varphi$"},
                                                                      {"χ", "$\\chi$"},
                                                                      {"ψ", "$\\psi$"},
                                                                      {"ω", "$\\omega$"},
                                                                      {"Γ", "$\\Gamma$"},
                                                                      {"Δ", "$\\Delta$"},
                                                                      {"Θ", "$\\Theta$"},
                                                                      {"Λ", "$\\Lambda$"},
                                                                      {"Π", "$\\Pi$"},
                                                                      {"Σ", "$\\Sigma$"},
                                                                      {"Φ", "$\\Phi$"},
                                                                      {"Ω", "$\\Omega$"},
                                                                      {"±", "$\\pm$"},
                                                                      {"µ", "$\\mu$"},
                                                                      {"≤", "$\\leq$"},
                                                                      {"≥", "$\\geq$"},
                                                                      {"≈", "$\\approx$"},
                                                                      {"×", "$\\times$"},
                                                                      {"→", "$\\rightarrow$"},
                                                                      {"√", "$\\surd$"},
                                                                      {"⌈", "$\\lceil$"},
                                                                      {"⌉", "$\\rceil$"},
                                                                      {"⌊", "$\\lfloor$"},
                                                                      {"⌋", "$\\rfloor$"},
                                                                      {"∈", "$\\in$"},
                                                                      {"∝", "$\\propto$"},
                                                                      {"≠", "$\\neq$"},
                                                                      {"✓", "{\\usefont{U}{msa}{m}{n}\\char88}"},
                                                                      {"«", "$\\scriptstyle\\ll$"},
                                                                      {"»", "$\\scriptstyle\\gg$"},
                                                                      {"∞", "$\\infty$"}};
  const auto found = kCommands.find(character);
  return found == kCommands.end() ? std::string_view() : found->second;
}

std::string_view take_character(std::string_view& text) {
  const std::string_view character = text.substr(0, std::max<std::size_t>(character_length(text), 1));
  text.remove_prefix(character.size());
  return character;
}

/// Returns an empty text for a character that is neither a superscript nor a subscript.
std::string latex_script(std::string_view character) {
  std::string_view raised = "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻", lowered = "₀₁₂₃₄₅₆₇₈₉₊₋";
  for (const char plain : std::string_view("0123456789+-")) {
    if (take_character(raised) == character) return std::string("$^") + plain + '$';
    if (take_character(lowered) == character) return std::string("$_") + plain + '$';
  }
  return {};
}

}  // namespace

std::string markdown_text(std::string_view text) {
  std::string out;
  for (const char sign : text) {
    // Brackets stay readable unless they would form a link, because some renderers take `\[` for mathematics.
    const bool forms_link = out.ends_with(']') && is_sign_among(sign, "([{");
    if (forms_link || is_sign_among(sign, "\\`*_<>|&~$^@")) out += '\\';
    out += is_control_sign(sign) ? ' ' : sign;
  }
  return out;
}

std::string latex_text(std::string_view text) {
  // At the start of a row, these signs would be arguments of the command before it.
  std::string out = text.starts_with('[') || text.starts_with('*') ? "{}" : "";

  for (char previous = ' '; !text.empty();) {
    const std::string_view character = take_character(text);
    const char sign = character.front(), next = text.empty() ? ' ' : text.front();

    if (const std::string_view command = latex_command(character); !command.empty()) {
      out += command;
    } else if (const std::string script = latex_script(character); !script.empty()) {
      out += script;
    } else if (is_control_sign(sign)) {
      out += ' ';
    } else if (sign == '-' && is_digit(next) && is_sign_among(previous, " ([")) {
      out += "$-$";
    } else {
      if (is_sign_among(sign, "#$%&_")) out += '\\';
      out += character;
      if (sign == next && is_sign_among(sign, "-',")) out += "{}";  // The pair would form a ligature.
    }
    previous = sign;
  }
  return out;
}

std::string characters_beyond_pdflatex(std::string_view latex) {
  // LaTeX of 2022 has the Latin letters up to U+017F with some gaps, and a few later characters.
  constexpr std::string_view kGaps = "ÐÞðþĄąĐđĘęĦħĮįĸĿŀŉŊŋŦŧŲųſ";
  constexpr std::string_view kLater =
      "ƒǄǅǆǇǈǉǊǋǌǍǎǏǐǑǒǓǔǢǣǦǧǨǩǰǴǵȘșȚțȲȳȷˆˇ˘˙˜˝฿ḂḃḍḞḟḠḡḥḰḱḷṃṅṇṛṣṭẎẏẐẑẞỲỳ"
      "‐‑‒—―‖‘’“”†‡•…‰‱※‽⁄⁎⁒₡₤₦₩₫€₱℃№℗℞℠™℧℮←↑↓␢␣◦◯♪⟨⟩ﬀﬁﬂﬃﬄﬅﬆ";

  std::string lacking;
  while (!latex.empty()) {
    const std::string_view character = take_character(latex);
    const auto is_in = [&](std::string_view text) { return text.find(character) != std::string_view::npos; };
    const bool is_latin = character <= "\x7f" || (character >= "\u00a0" && character <= "\u017f");
    if ((is_latin && !is_in(kGaps)) || is_in(kLater) || is_in(lacking)) continue;

    if (!lacking.empty()) lacking += ' ';
    lacking += character;
  }
  return lacking;
}

}  // namespace conclave
