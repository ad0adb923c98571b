package dev.liveset.tools.campaign;

import dev.liveset.LivesetException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One of several equal parts of a campaign that is spread over several machines.
 *
 * @param index the number of this part, from 0
 * @param count the number of parts
 */
public record CampaignPart(int index, int count) {
    /** The whole campaign. */
    public static final CampaignPart ALL = new CampaignPart(0, 1);

    private static final Pattern FORM = Pattern.compile("(\\d{1,6})/(\\d{1,6})");

    /** Reads {@code 0/64}; throws {@link LivesetException} for anything else. */
    public static CampaignPart parse(String text) {
        Matcher form = FORM.matcher(text);
        if (form.matches() && Integer.parseInt(form.group(1)) < Integer.parseInt(form.group(2))) {
            return new CampaignPart(Integer.parseInt(form.group(1)), Integer.parseInt(form.group(2)));
        }
        throw new LivesetException(
                LivesetException.Code.INVALID_CONFIG,
                "Give --part as the index and the number of parts, from 0/64 to 63/64; '" + text + "' is not valid.");
    }

    /** Returns this part's share of the seeds. Each seed belongs to exactly one part. */
    public SeedRange of(SeedRange whole) {
        long first = whole.first() + Math.multiplyExact(whole.size(), index) / count;
        long next = whole.first() + Math.multiplyExact(whole.size(), index + 1L) / count;
        return new SeedRange(whole.hosts(), first, next - 1);
    }
}
